#include "cli/upkeep/restart.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/commands/switchover.h"
#include "cli/setup/setup_nodes.h"
#include "cli/upkeep/job.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/setup/setup.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/files.h"

/* By a rule: a plain ban would change the number of voters. The ids of rule and expression, and the node. */
#define ON_NODE(score) \
	"<rule id=\"%s-rule\" score=\"" score "\"><expression id=\"%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"%s\"/></rule>"
#define ACTION_MS 3600000 /* Pacemaker has its own limits for a stop and a start */
#define MONITOR_MS 1000
#define FROM_INPUT " --xml-pipe <<'END'\n"

struct restart {
	struct job *job;
	const char *set;
	struct setup changed; /* its parameters */
	struct words order;
	char *id;
};

static void restart_clear(struct restart *restart)
{
	setup_clear(&restart->changed);
	words_clear(&restart->order);
	free(restart->id);
}

/* A replica may be newer than its source, and never older. */
static int turn_of(const struct database *database, const struct node_view *node)
{
	return str_equal(node->name, database->restarting_node) ? 0
	       : node->published.role == ROLE_LEAF		? 1
	       : node != database_primary(database)		? 2
								: 3;
}

static void order_make(struct restart *restart)
{
	const struct database *database = restart->job->database;
	/* Who has not come back last time comes first, too. */
	for (int turn = 0; turn <= 3; turn++)
		for (size_t i = 0; i < database->count; i++) {
			const struct node_view *node = &database->nodes[i];
			_cleanup_free_ char *trouble = node != database_primary(database) ? job_in_sync(restart->job, node) : NULL;
			if ((trouble && !database->restarting_node ? 0 : turn_of(database, node)) == turn &&
			    !(node->why_not_allowed && node->stopped))
				words_add_one(&restart->order, node->name);
		}
}

/* Refuses a new datadir in which this node has data that Systole has never served. A command of --run may be about to move the data there. */
static int datadir_check(struct restart *restart)
{
	const char *word = words_find(&restart->changed.parameters, "datadir=");
	if (!word || restart->job->request->run)
		return 0;
	const char *datadir = strchr(word, '=') + 1;
	_cleanup_free_ char *tables = str_printf("%s/" DATADIR_HEART, datadir), *schema = str_printf("%s/systole", datadir);
	if (path_exists(tables) == PRESENCE_NO || path_exists(schema) == PRESENCE_YES)
		return 0;
	return error_set(&restart->job->err, OCF_ERR_ARGS,
			 "%s holds other data than the cluster's. See \"Two data directories\" in the guide", datadir);
}

static int restart_check(struct restart *restart)
{
	struct job *job = restart->job;
	if (job->request->node)
		return error_set(&job->err, OCF_ERR_ARGS, "this command restarts all servers, and takes no name");
	if (restart->set && (setup_take(&restart->changed, SETUP_PARAMETERS, restart->set, &job->err) || datadir_check(restart)))
		return -1;
	if (restart->order.count < 2 || job->database->pinned_to || database_primary(job->database)->published.channels)
		return error_set(&job->err, OCF_ERR_GENERIC, "the primary could not hand over: systole check");
	for (size_t i = 0; i < restart->order.count; i++) {
		const struct node_view *node = database_node(job->database, restart->order.items[i]);
		_cleanup_free_ char *why = !node->online || node->standby ? node_state(node) : i ? NULL : job_may_stop(job, node);
		if (why)
			return error_set(&job->err, OCF_ERR_GENERIC, "%s: %s", node->name, why);
		if (job->request->run && job_reaches(job, node->name))
			return -1;
	}
	return 0;
}

static char *plan_of(const struct restart *restart)
{
	const struct request *request = restart->job->request;
	struct strbuf plan = {0};
	strbuf_add(&plan, "The servers are restarted one at a time, each when the one before is in sync:\n");
	for (size_t i = 0; i < restart->order.count; i++)
		strbuf_addf(&plan, "  %s%s\n", restart->order.items[i],
			    i + 1 == restart->order.count ? ", after a switchover: writes pause once" : "");
	if (request->run)
		strbuf_addf(&plan, "While a server is down, its node runs: %s\n", request->run);
	if (request->set)
		strbuf_addf(&plan, "Each starts with: %s\n", request->set);
	return strbuf_take(&plan);
}

/* Pacemaker restarts an instance when the parameters that apply to its node change, so those of one node change while it has none. */
static int parameters_give(struct restart *restart, const char *node)
{
	const struct words *words = &restart->changed.parameters;
	_cleanup_free_ char *id = str_printf("%s-on-%s", restart->id, node);
	_cleanup_strbuf_ struct strbuf pairs = {0};
	for (size_t i = 0; i < words->count; i++) {
		size_t length = strcspn(words->items[i], "=");
		_cleanup_free_ char *value = word_as_xml(words->items[i] + length + 1);
		strbuf_addf(&pairs, "<nvpair id=\"%s-%zu\" name=\"%.*s\" value=\"%s\"/>", id, i, (int)length, words->items[i], value);
	}
	if (job_do(restart->job, "cibadmin --delete --xml-text '<instance_attributes id=\"%s\"/>'", id))
		return -1;
	return !words->count ? 0
			     : job_do(restart->job,
				      "cibadmin --modify --scope resources" FROM_INPUT
				      "<primitive id=\"%s\"><instance_attributes id=\"%s\" score=\"1000\">" ON_NODE(
					  "0") "%s</instance_attributes></primitive>\nEND\n",
				      restart->job->database->name, id, id, id, node, pairs.text);
}

/* For cibadmin: the pair that is for all nodes, where there is one. The caller frees. */
static char *parameter_update(const struct job *job, const char *name, const char *value)
{
	_cleanup_free_ char *sets = str_printf("//primitive[@id='%s']/instance_attributes[not(rule)]", job->database->name),
			    *set = job_find(job, "string(%s/@id)", sets),
			    *pair = job_find(job, "string(%s/nvpair[@name='%s']/@id)", sets, name);
	if (pair)
		return str_printf("<nvpair id=\"%s\" value=\"%s\"/>", pair, value);
	return str_printf("<instance_attributes id=\"%s\"><nvpair id=\"%s-%s\" name=\"%s\" value=\"%s\"/></instance_attributes>", set, set,
			  name, name, value);
}

/* In this order nothing changes for any node. */
static int parameters_settle(struct restart *restart)
{
	const struct words *words = &restart->changed.parameters;
	for (size_t i = 0; i < words->count; i++) {
		size_t length = strcspn(words->items[i], "=");
		_cleanup_free_ char *name = str_ndup(words->items[i], length), *value = word_as_xml(words->items[i] + length + 1),
				    *xml = parameter_update(restart->job, name, value);
		if (job_do(restart->job, "cibadmin --modify --scope resources" FROM_INPUT "%s\nEND\n", xml))
			return -1;
	}
	return !words->count
		   ? 0
		   : job_do(restart->job, "cibadmin --delete-all --force --xpath \"//instance_attributes[starts-with(@id, '%s-on-')]\"",
			    restart->id);
}

static int command_run(struct job *job, const char *node)
{
	_cleanup_free_ char *command = word_quoted(job->request->run), *script = str_printf("sh -c %s < /dev/null", command);
	job_say("%s: running the command ...", node);
	return node_run_long(node, script, &job->err) ? error_wrap(&job->err, "the server of %s stays down", node) : 0;
}

/* MySQL does that when it starts. What this changes is not replicated, and it ends at once where there is nothing to do. */
static int tables_upgrade(struct job *job, const char *node)
{
	_cleanup_(config_clear) struct config config = {0};
	if (database_flavour(job->database) != GTID_FLAVOUR_MARIADB || !job->request->run)
		return 0;
	if (config_load(job->database->parameters, &config, &job->err))
		return -1;
	_cleanup_free_ char *socket = word_quoted(config.socket),
			    *script = str_printf("mariadb-upgrade --silent --skip-write-binlog --socket=%s < /dev/null", socket);
	job_say("%s: mariadb-upgrade ...", node);
	return node_run_long(node, script, &job->err) ? error_wrap(&job->err, "mariadb-upgrade") : 0;
}

static char *has_successor(const struct job *job, const struct node_view *node)
{
	for (size_t i = 0; i < job->database->count; i++) {
		_cleanup_free_ char *unfit = why_not_promotable(job->database, &job->database->nodes[i]);
		if (!unfit && &job->database->nodes[i] != node)
			return NULL;
	}
	return str_dup("no other node can be promoted");
}

int role_hand_over(struct job *job, const char *node)
{
	if (job_await(job, node, has_successor, JOB_SOON_MS))
		return -1;
	if (database_node(job->database, node) == database_primary(job->database) && switchover(job->database, NULL))
		return error_set(&job->err, OCF_ERR_GENERIC, "%s has not handed over", node);
	return 0;
}

/* The first monitor says that the server replicates, and a moment later what is wrong with it. */
static int node_await(struct job *job, const char *node)
{
	if (job_await(job, node, job_started, ACTION_MS) || job_await(job, node, job_in_sync, JOB_SOON_MS))
		return -1;
	clock_pause_ms(MONITOR_MS);
	return job_await(job, node, job_in_sync, JOB_SOON_MS);
}

static int node_restart(struct restart *restart, const char *node)
{
	struct job *job = restart->job;
	if (role_hand_over(job, node) || job_await(job, node, job_may_stop, JOB_SOON_MS))
		return -1;
	job_say("%s: stopping ...", node);
	/* Fails when the same command is at work on another node. */
	if (!str_equal(job->database->restarting_node, node) &&
	    job_do(job,
		   "cibadmin --create --scope constraints" FROM_INPUT
		   "<rsc_location id=\"%s\" rsc=\"%s\">" ON_NODE("-INFINITY") "</rsc_location>\nEND\n",
		   restart->id, job->database->clone, restart->id, restart->id, node))
		return -1;
	if (job_await(job, node, job_stopped, ACTION_MS) || parameters_give(restart, node) ||
	    (job->request->run && command_run(job, node)) ||
	    job_do(job, "cibadmin --delete --xml-text '<rsc_location id=\"%s\"/>'", restart->id) || node_await(job, node) ||
	    tables_upgrade(job, node))
		return -1;
	job_say("%s is back, and in sync.", node);
	return 0;
}

static int restart_prepare(struct restart *restart)
{
	restart->id = str_printf(RESTART_ID "%s", restart->job->database->name);
	order_make(restart);
	return restart_check(restart);
}

static int restart_do(struct restart *restart)
{
	for (size_t i = 0; i < restart->order.count; i++)
		if (node_restart(restart, restart->order.items[i]))
			return -1;
	return parameters_settle(restart);
}

int restart_possible(struct job *job)
{
	_cleanup_(restart_clear) struct restart restart = {.job = job};
	return restart_prepare(&restart);
}

int restart_servers(struct job *job, const char *set)
{
	_cleanup_(restart_clear) struct restart restart = {.job = job, .set = set};
	return restart_prepare(&restart) ? -1 : restart_do(&restart);
}

static int restart_all(struct job *job)
{
	_cleanup_(restart_clear) struct restart restart = {.job = job, .set = job->request->set};
	if (restart_prepare(&restart))
		return -1;
	_cleanup_free_ char *plan = plan_of(&restart);
	if (!job_agreed(job, plan) || restart_do(&restart))
		return -1;
	job_say("Done: all servers were restarted.");
	return 0;
}

int restart_command(const struct request *request, struct overview *overview)
{
	return job_run(request, overview, restart_all);
}
