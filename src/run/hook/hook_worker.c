#include "hook_worker.h"

#include <sys/prctl.h>
#include <unistd.h>

#include "core/facts/ownership.h"
#include "core/facts/votes.h"
#include "core/report/role_call.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/files_trust.h"
#include "io/log.h"
#include "io/proc_program.h"
#include "run/cluster/peers.h"
#include "run/node/local.h"
#include "run/node/store.h"
#include "run/system/corosync.h"

enum {
	ANSWER_MS = 2000,
	LOOK_MS = 100,
	WAITS_MS = 500,	   /* between two looks at a primary that may not announce itself */
	QUIET_MS = 3000,   /* for so long that is not reported: a demotion or the quorum may be about to come */
	RESTART_MS = 1000, /* of a worker that was killed */
};

struct worker {
	struct context *ctx;
	char *request, *tag;
	struct role_call call; /* .text is the program */
	struct proc self;
	uint64_t timeouts;
	uint64_t silence_ms; /* after which the other nodes give a silent node up */
	char *failure;	     /* the last one; NULL: none */
};

static bool request_stands(const struct worker *worker)
{
	_cleanup_free_ char *request = store_read(worker->ctx->hook_file, HOOK_LINE_MAX);
	return str_equal(request, worker->request);
}

static int attribute_set(const struct worker *worker, const char *what, const char *value)
{
	_cleanup_free_ char *name = str_printf("systole-%s:%s", worker->ctx->config.instance.resource, what);
	return cluster_attr_set(name, value, ATTR_PRIVATE, clock_now_ms() + ANSWER_MS, &(struct error){0});
}

/* Publishes how the call stands, for `systole`. */
static int outcome_publish(const struct worker *worker, enum call_state state)
{
	struct role_call outcome = worker->call;
	outcome.state = state;
	outcome.text = worker->failure;
	_cleanup_free_ char *line = role_call_format(&outcome);
	return attribute_set(worker, "hook", line);
}

/* The sentence is short, because crm_mon shows 128 bytes of it. */
static void failure_note(struct worker *worker, const char *verb, const char *cause)
{
	_cleanup_free_ char *failure = str_printf("on_role_change (%s) %s: %.400s", call_role_name(worker->call.role), verb, cause);
	if (str_equal(failure, worker->failure) || !request_stands(worker))
		return;
	log_warning("%s", failure);
	str_set(&worker->failure, failure);
	(void)store_write(worker->ctx, worker->ctx->hook_failure_file, failure, NULL);
	(void)outcome_publish(worker, CALL_FAILED);
}

/* Returns why this node must not announce itself as the primary now, or NULL. */
static const char *why_not_primary(const struct worker *worker, bool runs)
{
	struct context *ctx = worker->ctx;
	_cleanup_(facts_clear) struct facts others = {.primary_epoch = worker->call.epoch};
	struct call_facts facts = {0};
	struct local_state local = {0};
	if (local_read(ctx, &local, NULL) == 0)
		facts.primary =
		    tri_of(local.role == ROLE_PRIMARY && local.primary_epoch == worker->call.epoch && ctx->server.pid &&
			   proc_state(&ctx->server) != PROC_DEAD && !proc_is_killed(&ctx->server) && !detached_runs(ctx->worker_marker));
	if (facts.primary != TRI_YES)
		return why_not_announce(&facts, runs);
	enum quorum quorum = cluster_quorum(clock_now_ms() + worker->silence_ms);
	facts.quorum = quorum == QUORUM_UNKNOWN ? TRI_UNKNOWN : tri_of(quorum == QUORUM_YES);
	ctx->deadline_ms = clock_now_ms() + (runs ? WAITS_MS : ANSWER_MS);
	if (facts.quorum == TRI_YES && peers_glance(ctx, &others) == 0) {
		others.identity = local.identity;
		ownership_filter_peers(&others);
		facts.superseded = tri_of(worker->call.epoch && facts_superseding(&others));
	}
	return why_not_announce(&facts, runs);
}

/* Returns why an attempt must not begin now, or NULL. A machine that was paused believes in its quorum until Corosync has noticed. So a
 * primary first publishes a new value, which comes back only through the cluster's present membership. */
static const char *why_not_begin(struct worker *worker)
{
	const char *why = worker->call.role == CALL_PRIMARY ? why_not_primary(worker, false) : NULL;
	if (why || worker->call.role != CALL_PRIMARY)
		return why;
	worker->call.stamp = clock_now_ms();
	if (outcome_publish(worker, worker->failure ? CALL_FAILED : CALL_PENDING))
		return "Pacemaker does not answer";
	return why_not_primary(worker, false);
}

static bool call_goes_on(void *data)
{
	const struct worker *worker = data;
	return request_stands(worker) && (worker->call.role != CALL_PRIMARY || !why_not_primary(worker, true));
}

static enum program_end attempt(struct worker *worker, struct error *err)
{
	const struct instance *in = &worker->ctx->config.instance;
	_cleanup_free_ char *epoch = str_printf("%llu", (unsigned long long)worker->call.epoch);
	char *const argv[] = {worker->call.text, (char *)call_role_name(worker->call.role), in->node, epoch, in->resource, NULL};
	const struct user_program program = {
	    .argv = argv, .tag = worker->tag, .limit_ms = call_limit_ms(worker->timeouts), .goes_on = call_goes_on, .data = worker};
	if (program_trust("", 0, worker->call.text, err))
		return PROGRAM_FAILED;
	if (!request_stands(worker))
		return PROGRAM_CANCELLED;
	if (worker->call.role == CALL_PRIMARY)
		(void)store_write(worker->ctx, worker->ctx->hook_unsure_file, epoch, NULL);
	enum program_end end = user_program_run(&program, err);
	worker->timeouts += end == PROGRAM_TIMED_OUT;
	return end;
}

/* Tells the present primary of a call for the role primary that this node did not finish in its own time. */
static void interruption_publish(const struct worker *worker)
{
	_cleanup_free_ char *epoch = store_read(worker->ctx->hook_unsure_file, 32);
	if (epoch && attribute_set(worker, "hook-interrupted", epoch) == 0)
		store_remove(worker->ctx->hook_unsure_file);
}

static void success_note(struct worker *worker)
{
	struct context *ctx = worker->ctx;
	/* It may have succeeded after a pause of the machine, and so after the call of a newer primary. */
	if (worker->call.role == CALL_PRIMARY && !why_not_begin(worker))
		store_remove(ctx->hook_unsure_file);
	if (!request_stands(worker))
		return;
	log_info("on_role_change (%s) has succeeded, for epoch %llu", call_role_name(worker->call.role),
		 (unsigned long long)worker->call.epoch);
	str_set(&worker->failure, NULL);
	store_remove(ctx->hook_failure_file);
	(void)outcome_publish(worker, CALL_DONE);
	(void)store_write(ctx, ctx->hook_done_file, worker->request, NULL);
}

/* Tells whether this process is to go on. After an upgrade the next monitor starts a new one, but a stopped instance has no monitor. */
static bool worker_goes_on(const struct worker *worker)
{
	return request_stands(worker) && (worker->call.role == CALL_STOPPED || detached_is_current(worker->ctx->hook_marker));
}

static void worker_pause(const struct worker *worker, uint64_t ms)
{
	for (uint64_t until_ms = clock_now_ms() + ms; clock_left_ms(until_ms) && worker_goes_on(worker);)
		clock_pause_ms(LOOK_MS);
}

static void calls_repeat(struct worker *worker)
{
	for (uint64_t failures = 0, allowed_ms = clock_now_ms(); worker_goes_on(worker);) {
		const char *why = why_not_begin(worker);
		struct error err = {0};
		if (why) {
			if (clock_now_ms() - allowed_ms > QUIET_MS && !worker->failure)
				failure_note(worker, "waits", why);
			worker_pause(worker, WAITS_MS);
			continue;
		}
		enum program_end end = attempt(worker, &err);
		if (end == PROGRAM_SUCCEEDED) {
			success_note(worker);
			return;
		}
		if (end != PROGRAM_CANCELLED) {
			failure_note(worker, "failed", err.sentence);
			worker_pause(worker, call_pause_ms(worker->call.role, ++failures));
		}
		allowed_ms = clock_now_ms();
	}
}

/* Starts a new worker if this one is killed. A worker that ends by itself, or is replaced by an action, has lost its marker. */
static void worker_watch(void *data)
{
	struct worker *worker = data;
	struct proc named;
	prctl(PR_SET_NAME, "systole-rehook");
	while (!proc_wait_dead(&worker->self, clock_now_ms() + 3600000))
		continue;
	clock_pause_ms(RESTART_MS);
	if (request_stands(worker) && proc_marker_read(worker->ctx->hook_marker, &named, NULL) == 0 && named.pid == worker->self.pid)
		hook_worker_start(worker->ctx);
}

static int worker_main(void *data)
{
	struct worker *worker = data;
	struct context *ctx = worker->ctx;
	int lock = -1;
	prctl(PR_SET_NAME, "systole-hook");
	credentials_clear(&ctx->credentials);
	bool calls = role_call_parse(worker->request, &worker->call);
	if (calls && proc_of_pid(getpid(), &worker->self, NULL) == 0)
		(void)proc_later(worker_watch, worker, NULL);
	log_open(ctx->config.instance.resource, "hook", NULL, NULL);
	/* One call at a time: the lock waits for the previous worker, and the sweep ends what that has left. */
	while (proc_lock(ctx->hook_lock, &lock, NULL)) {
		if (!worker_goes_on(worker))
			return 0;
		clock_pause_ms(LOOK_MS / 10);
	}
	program_sweep(worker->tag);
	_cleanup_free_ char *done = store_read(ctx->hook_done_file, HOOK_LINE_MAX);
	if (worker->call.role == CALL_PRIMARY) {
		struct totem totem = corosync_totem();
		worker->silence_ms = totem.token_ms + totem.consensus_ms;
		(void)context_find_server(ctx, &ctx->last);
	} else {
		interruption_publish(worker);
	}
	worker->failure = store_read(ctx->hook_failure_file, 1024);
	if (calls && worker->call.role != CALL_PRIMARY)
		(void)outcome_publish(worker, worker->failure ? CALL_FAILED : CALL_PENDING);
	if (calls && !str_equal(done, worker->request))
		calls_repeat(worker);
	if (!calls && attribute_set(worker, "hook", NULL) == 0 && request_stands(worker))
		store_remove(ctx->hook_file);
	cluster_close();
	return 0;
}

void hook_worker_start(struct context *ctx)
{
	const struct instance *in = &ctx->config.instance;
	_cleanup_free_ char *request = store_read(ctx->hook_file, HOOK_LINE_MAX),
			    *tag = str_printf("SYSTOLE_CALL=%s:%s", in->node, in->resource);
	struct worker worker = {.ctx = ctx, .request = request, .tag = tag};
	struct error err;
	context_disconnect(ctx); /* a connection is not shared with a child */
	cluster_close();
	if (!request ||
	    (store_make(ctx, STORE_LASTING, &err) == 0 && proc_detach(ctx->hook_marker, ctx->worker_log, worker_main, &worker, &err) == 0))
		return;
	_cleanup_free_ char *failure = str_printf("on_role_change failed: %.400s", err.sentence);
	log_warning("%s", failure);
	(void)store_write(ctx, ctx->hook_failure_file, failure, NULL);
}
