#include "io/cluster.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/parse.h"
#include "base/str.h"
#include "cluster_wire.h"
#include "io/clock.h"
#include "io/cluster_purge.h"
#include "io/log.h"
#include "io/module.h"

/* The module works in a child process, the speaker. Pacemaker's and Corosync's libraries wait without bound for a daemon that hangs,
 * abort the process on an unexpected answer, log through the same libqb as we do, and read the environment: in a process of its own
 * none of this reaches the agent, and "late" is ended by SIGKILL and nothing else. A thread could not be ended.
 *
 *   agent                                    speaker (forked at the first call, one for all calls)
 *   cluster_attr_set() -- operation, name, value --> set_and_see() -> module -> pacemaker-attrd
 *                      <-- result, sentence --------
 */
#define REAP_MS 100
/* Whoever has a day, as the worker has, asks again after this: what it waits to see another process of this node may have overwritten. */
#define CALL_MS 20000

static const struct {
	const char *who;
	const char *what;
} operations[] = {
    [OPERATION_ATTR_QUERY] = {"Pacemaker's attribute manager (pacemaker-attrd)", "reading attribute"},
    [OPERATION_ATTR_PERMANENT] = {"Pacemaker's CIB manager (pacemaker-based)", "reading node attribute"},
    [OPERATION_CLONE] = {"Pacemaker's CIB manager (pacemaker-based)", "counting the instances of"},
    [OPERATION_ATTR_LOCAL] = {"Pacemaker's attribute manager (pacemaker-attrd)", "reading this node's attribute"},
    [OPERATION_ATTR_SET] = {"Pacemaker's attribute manager (pacemaker-attrd)", "setting attribute"},
    [OPERATION_ATTR_GIVE] = {"Pacemaker's attribute manager (pacemaker-attrd)", "setting attribute"},
    [OPERATION_ATTR_MEND] = {"Pacemaker's CIB manager (pacemaker-based)", "comparing attribute"},
    [OPERATION_MANAGED] = {"Pacemaker's CIB manager (pacemaker-based)", "reading the meta attributes of"},
    [OPERATION_NODE_LOCAL] = {"Pacemaker's controller (pacemaker-controld)", "asking which node this is"},
    [OPERATION_NODE_PURGE] = {"Pacemaker's controller (pacemaker-controld)", "forgetting the node"},
    [OPERATION_NODES] = {"Pacemaker's CIB manager (pacemaker-based)", "listing the nodes"},
    [OPERATION_PROPERTY_GET] = {"Pacemaker's CIB manager (pacemaker-based)", "reading the property"},
    [OPERATION_PROPERTY_PUT] = {"Pacemaker's CIB manager (pacemaker-based)", "setting the property"},
    [OPERATION_CIB] = {"Pacemaker's CIB manager (pacemaker-based)", "reading the CIB"},
    [OPERATION_OTHER_ACTIONS] = {"Pacemaker's CIB manager (pacemaker-based)", "listing the actions of resources beside"},
    [OPERATION_KEYS] = {"Corosync", "reading the keys"},
    [OPERATION_QUORUM] = {"Corosync", "asking for quorum"},
};
static_assert(countof(operations) == OPERATION_COUNT, "one row an operation");

static struct {
	pid_t pid;   /* 0: none */
	pid_t owner; /* a forked copy of the agent must not talk over its parent's socket */
	int fd;
} speaker;

static int kept_module = -1;

void cluster_keep_module(void)
{
	if (kept_module < 0)
		kept_module = module_open(CLUSTER_MODULE);
}

static void speaker_end(void)
{
	struct pollfd end = {.fd = speaker.fd, .events = 0};

	if (speaker.pid == 0)
		return;
	if (speaker.owner == getpid()) {
		kill(speaker.pid, SIGKILL);
		/* Its end of the socket closes when it dies. Bounded: a process that waits for a dead disk, maybe the one with the module, does
		 * not even take SIGKILL. Then it is left to whoever reaps the agent. */
		if (poll(&end, 1, REAP_MS) > 0)
			waitpid(speaker.pid, nullptr, 0);
	}
	close(speaker.fd);
	speaker.pid = 0;
}

static int speaker_start(bool quorum, struct error *err)
{
	pid_t agent = getpid(), pid;
	int ends[2];

	if (speaker.pid != 0 && speaker.owner == agent)
		return 0;
	speaker_end();
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return error_set(err, OCF_ERR_GENERIC, "cannot create a socket for talking to the cluster: %s", strerror(errno));
	pid = fork();
	if (pid < 0) {
		int saved = errno;

		close(ends[0]);
		close(ends[1]);
		return error_set(err, OCF_ERR_GENERIC, "cannot start a process for talking to the cluster: %s", strerror(saved));
	}
	if (pid == 0)
		speaker_run(ends[1], kept_module, agent, quorum);
	close(ends[1]);
	speaker.pid = pid;
	speaker.owner = agent;
	speaker.fd = ends[0];
	return 0;
}

void cluster_begin(bool quorum)
{
	(void)speaker_start(quorum, nullptr); /* the first call will say it */
}

/* Ends the speaker: after a late or broken answer the next one could not be told from it. */
static int give_up(enum operation operation, const char *name, int reason, struct error *err)
{
	const char *subject = name != nullptr ? name : "";
	const char *blank = name != nullptr ? " " : "";

	speaker_end();
	if (reason == ETIMEDOUT)
		return error_set(err, OCF_ERR_GENERIC, "%s did not answer in time when %s%s%s", operations[operation].who,
				 operations[operation].what, blank, subject);
	return error_set(err, OCF_ERR_GENERIC, "%s could not be queried when %s%s%s: %s", operations[operation].who,
			 operations[operation].what, blank, subject,
			 reason == EPIPE || reason == ECONNRESET ? "its library ended the asking process" : strerror(reason));
}

static int call_for(const char *node, enum operation operation, int detail, const char *name, const char *value, struct message *ret_reply,
		    uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message request = {.header = {.verb = (int32_t)operation, .detail = detail}};
	uint64_t begin_ms = clock_now_ms();
	const char *sentence = nullptr;

	if (deadline_ms > begin_ms + CALL_MS)
		deadline_ms = begin_ms + CALL_MS;
	if (speaker_start(false, err) < 0)
		return -1;
	message_put(&request, name);
	message_put(&request, value);
	message_put(&request, node);
	if (message_send(speaker.fd, &request, deadline_ms) < 0 || message_receive(speaker.fd, ret_reply, deadline_ms) < 0)
		return give_up(operation, name, errno, err);
	log_trace("%s %s: %s after %" PRIu64 " ms", operations[operation].what, name != nullptr ? name : "",
		  ret_reply->header.verb == 0 ? "answered" : "failed", clock_now_ms() - begin_ms);
	if (ret_reply->header.verb == 0)
		return 0;
	message_get(ret_reply, &sentence);
	return error_set(err, (enum ocf_code)ret_reply->header.detail, "%s", sentence != nullptr ? sentence : "the cluster module failed");
}

static int call(enum operation operation, int detail, const char *name, const char *value, struct message *ret_reply, uint64_t deadline_ms,
		struct error *err)
{
	return call_for(nullptr, operation, detail, name, value, ret_reply, deadline_ms, err);
}

static int values_ask(enum operation operation, const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};
	struct attr_values values = {0};
	const char *node, *value;

	if (call(operation, 0, name, nullptr, &reply, deadline_ms, err) < 0)
		return -1;
	while (message_get(&reply, &node) && message_get(&reply, &value))
		list_add(&values, (struct attr_value){.node = str_dup(node), .value = str_dup(value)});
	*ret_values = values;
	return 0;
}

int cluster_attr_query(const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err)
{
	return values_ask(OPERATION_ATTR_QUERY, name, ret_values, deadline_ms, err);
}

int cluster_attr_permanent(const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err)
{
	return values_ask(OPERATION_ATTR_PERMANENT, name, ret_values, deadline_ms, err);
}

/* Returns the next text of a reply, or NULL. */
static const char *reply_next(struct message *reply)
{
	const char *text = nullptr;

	message_get(reply, &text);
	return text;
}

int cluster_clone(const char *resource, struct cluster_clone *ret, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	if (call(OPERATION_CLONE, 0, resource, nullptr, &reply, deadline_ms, err) < 0)
		return -1;
	*ret = (struct cluster_clone){.instances = (uint64_t)reply.header.detail};
	ret->notified = reply_next(&reply);
	ret->loose = str_dup(reply_next(&reply));
	ret->led = str_dup(reply_next(&reply));
	ret->first = str_dup(reply_next(&reply));
	ret->unfenced = reply_next(&reply);
	ret->freezes = reply_next(&reply);
	ret->places = str_dup(reply_next(&reply));
	ret->hazard = str_dup(reply_next(&reply));
	ret->halted = reply_next(&reply);
	ret->addresses = str_dup(reply_next(&reply));
	ret->lost = str_dup(reply_next(&reply));
	return 0;
}

/* For an answer that is one text, or none. */
static int text_ask(enum operation operation, const char *name, char **ret_text, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	if (call(operation, 0, name, nullptr, &reply, deadline_ms, err) < 0)
		return -1;
	*ret_text = str_dup(reply_next(&reply));
	return 0;
}

int cluster_attr_set(const char *name, const char *value, enum attr_kind kind, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	return call(OPERATION_ATTR_SET, (int)kind, name, value, &reply, deadline_ms, err);
}

int cluster_attr_give(const char *node, const char *name, const char *value, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	return call_for(node, OPERATION_ATTR_GIVE, 0, name, value, &reply, deadline_ms, err);
}

int cluster_score_get(const char *resource, char **ret_score, uint64_t deadline_ms, struct error *err)
{
	_cleanup_free_ char *name = str_printf("master-%s", resource);

	return text_ask(OPERATION_ATTR_LOCAL, name, ret_score, deadline_ms, err);
}

int cluster_score_set(const char *resource, const char *score, uint64_t deadline_ms, struct error *err)
{
	_cleanup_free_ char *name = str_printf("master-%s", resource);
	_cleanup_free_ char *now = nullptr;

	if (text_ask(OPERATION_ATTR_LOCAL, name, &now, deadline_ms, err) < 0)
		return -1;
	if (str_equal(now, score))
		return 0;
	return cluster_attr_set(name, score, ATTR_TRANSIENT, deadline_ms, err);
}

int cluster_score_mend(const char *resource, const char *node, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};
	_cleanup_free_ char *name = str_printf("master-%s", resource);

	return call(OPERATION_ATTR_MEND, 0, name, node, &reply, deadline_ms, err);
}

int cluster_managed(const char *resource, const char *node, bool *ret_managed, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	if (call(OPERATION_MANAGED, 0, resource, node, &reply, deadline_ms, err) < 0)
		return -1;
	*ret_managed = reply.header.detail != 0;
	return 0;
}

enum quorum cluster_quorum(uint64_t deadline_ms)
{
	_cleanup_message_ struct message reply = {0};
	struct error err = {0};

	if (call(OPERATION_QUORUM, 0, nullptr, nullptr, &reply, deadline_ms, &err) < 0) {
		log_trace("quorum is unknown: %s", err.sentence);
		return QUORUM_UNKNOWN;
	}
	enum quorum quorum = (enum quorum)reply.header.detail;
	return quorum == QUORUM_YES || quorum == QUORUM_NO ? quorum : QUORUM_UNKNOWN;
}

int cluster_node_local(char **ret_name, uint64_t *ret_id, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	if (call(OPERATION_NODE_LOCAL, 0, nullptr, nullptr, &reply, deadline_ms, err) < 0)
		return -1;
	*ret_name = str_dup(reply_next(&reply));
	*ret_id = (uint64_t)reply.header.detail;
	return 0;
}

int cluster_node_purge(const char *name, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};

	return call(OPERATION_NODE_PURGE, 0, name, nullptr, &reply, deadline_ms, err);
}

int cluster_nodes_query(const char *resource, struct cluster_nodes *ret_nodes, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};
	struct cluster_nodes nodes = {0};
	const char *name, *member, *joining, *clean, *idle, *failure, *failed_at;

	if (call(OPERATION_NODES, 0, nullptr, resource, &reply, deadline_ms, err) < 0)
		return -1;
	while (message_get(&reply, &name) && message_get(&reply, &member) && message_get(&reply, &joining) && message_get(&reply, &clean) &&
	       message_get(&reply, &idle) && message_get(&reply, &failure) && message_get(&reply, &failed_at)) {
		list_add(&nodes, (struct cluster_node){.name = str_dup(name),
						       .failure = str_dup(failure),
						       .failed_at = number_or(failed_at, 0),
						       .member = str_equal(member, "1"),
						       .joining = str_equal(joining, "1"),
						       .clean = str_equal(clean, "1"),
						       .idle = str_equal(idle, "1")});
	}
	*ret_nodes = nodes;
	return 0;
}

int cluster_property_get(const char *name, char **ret_value, uint64_t deadline_ms, struct error *err)
{
	return text_ask(OPERATION_PROPERTY_GET, name, ret_value, deadline_ms, err);
}

int cluster_cib(char **ret_text, uint64_t deadline_ms, struct error *err)
{
	return text_ask(OPERATION_CIB, nullptr, ret_text, deadline_ms, err);
}

int cluster_other_actions(const char *resource, char **ret_text, uint64_t deadline_ms, struct error *err)
{
	return text_ask(OPERATION_OTHER_ACTIONS, resource, ret_text, deadline_ms, err);
}

int cluster_keys(const char *pattern, char **ret_text, uint64_t deadline_ms, struct error *err)
{
	return text_ask(OPERATION_KEYS, pattern, ret_text, deadline_ms, err);
}

/* A change of the configuration counts the CIB's smaller version number from zero, on a node that joins as well: its CIB, which knows nothing
 * of this cluster's state, may be taken for the newest of all, and replace it with the promotion scores. */
int cluster_nobody_joins(uint64_t deadline_ms, struct error *err)
{
	_cleanup_(cluster_nodes_clear) struct cluster_nodes nodes = {0};

	if (cluster_nodes_query(nullptr, &nodes, deadline_ms, err) < 0)
		return -1;
	for (size_t i = 0; i < nodes.count; i++)
		if (nodes.items[i].joining)
			return error_set(err, OCF_ERR_GENERIC, "not while %s joins the cluster", nodes.items[i].name);
	return 0;
}

int cluster_property_set(const char *name, const char *value, uint64_t deadline_ms, struct error *err)
{
	_cleanup_message_ struct message reply = {0};
	_cleanup_free_ char *now = nullptr;

	if (cluster_property_get(name, &now, deadline_ms, err) < 0)
		return -1;
	if (str_equal(now, value))
		return 0;
	return cluster_nobody_joins(deadline_ms, err) < 0 ? -1 : call(OPERATION_PROPERTY_PUT, 0, name, value, &reply, deadline_ms, err);
}

void cluster_close(void)
{
	speaker_end();
}
