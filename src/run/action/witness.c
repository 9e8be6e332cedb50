#include "run/action/witness.h"

#include "base/str.h"
#include "core/election/decide_witness.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/log.h"
#include "run/action/first_start.h"
#include "run/action/loop.h"
#include "run/action/worker.h"
#include "run/cluster/property.h"
#include "run/cluster/publish.h"
#include "run/cluster/sources.h"
#include "run/cluster/tell.h"
#include "run/cluster/trouble.h"
#include "run/contents/identity.h"
#include "run/guard/guard.h"
#include "run/node/attributes.h"
#include "run/node/store.h"
#include "run/node/workers.h"
#include "run/observe/rehearsal.h"

enum {
	WORKER_MS = 25000,   /* a worker has ended by then, unless its disk hangs */
	CANDIDATE_MS = 1000, /* within which a candidate's notification begins, while the old primary still shows its role */
	PATIENCE_MS = 2000,
};

static bool has_database(struct context *ctx)
{
	if (context_find_server(ctx, &ctx->last) || ctx->server.pid || ctx->stranger || !ctx->config.datadir)
		return true;
	return path_exists(ctx->config.datadir) != PRESENCE_NO && dir_is_empty(ctx->config.datadir) != PRESENCE_YES;
}

/* A running witness stays one until its stop, so only a start, a probe and a validation by hand look at the data directory. */
void witness_identify(struct context *ctx, const char *action)
{
	const struct instance *in = &ctx->config.instance;
	bool validates = str_equal(action, "validate-all");
	if (!in->node || in->remote || (validates && !in->by_hand))
		return;
	bool asks = validates || str_equal(action, "start") || (str_equal(action, "monitor") && !in->interval_ms);
	bool runs = note_exists(ctx, NOTE_WITNESS) == PRESENCE_YES;
	ctx->witness_marked = witness_is_marked(ctx, asks && !runs);
	ctx->witness = runs || (ctx->witness_marked && (asks || str_equal(action, "stop")) && !has_database(ctx));
}

struct verdict witness_start_refused(const struct context *ctx, struct verdict failure)
{
	return verdict_remedy(verdict_because(REASON_WITNESS_HAS_DATA, failure.code,
					      "%.64s is not empty, so this node is no witness, and as a database node it fails: %.200s",
					      ctx->config.datadir, failure.reason),
			      "Move the data away, or delete the node attribute systole-%s-witness", ctx->config.instance.resource);
}

/* Leaves the answers to a detached worker. Pacemaker runs no monitor during a promotion, and the next one may be seconds away. */
static void worker_begin(struct context *ctx, uint64_t least_ms)
{
	struct error err;
	ctx->moment_ms = clock_now_ms() + least_ms;
	if (worker_kill(ctx, &err) || worker_detach(ctx, &err))
		log_warning("the witness answers only with its monitors: %s", err.sentence);
}

static struct verdict witness_start(struct context *ctx)
{
	struct error err = {0};
	/* It would take the instance of a database node that is down, and keep it. */
	if (ctx->config.instance.clone_max < 3)
		return verdict_because(REASON_WITNESS_WITHOUT_VOTE, OCF_ERR_INSTALLED,
				       "the witness does not vote: clone-max must count it beside two database nodes");
	if (identity_state_check(ctx, &err) || property_keep(ctx, &err) || note_set(ctx, NOTE_WITNESS, "", &err))
		return action_failed(&err);
	first_greet(ctx);
	published_forget(ctx);
	publish_no_score(ctx);
	struct verdict verdict = run_loop(ctx, decide_witness, LOOK_PEERS, nullptr);
	if (verdict.code == OCF_DEGRADED)
		verdict.code = OCF_SUCCESS;
	return verdict;
}

static struct verdict witness_stop(struct context *ctx)
{
	struct error err = {0};
	if (worker_kill(ctx, &err) || file_remove(note_path(ctx, NOTE_WITNESS), &err))
		return action_failed(&err);
	guard_end(ctx);
	publish_stopped(ctx);
	tell_stopped(ctx);
	first_forget(ctx);
	return verdict_done(OCF_SUCCESS, "%s", "");
}

/* Tells whether a worker acts for the witness. Only one process does at a time, so that nothing older is published over something newer. */
static bool worker_acts(const struct context *ctx)
{
	return worker_runs(ctx, WORKER_RECOVERY) && note_age_ms(ctx, NOTE_WORKER_MARKER) < WORKER_MS;
}

static struct verdict witness_monitor(struct context *ctx)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	struct error err = {0};
	if (note_exists(ctx, NOTE_WITNESS) != PRESENCE_YES)
		return verdict_done(OCF_NOT_RUNNING, "%s", "");
	if (!ctx->config.instance.interval_ms)
		tell_anew(ctx);
	if (worker_acts(ctx))
		return verdict_done(OCF_SUCCESS, "%s", "");
	if (worker_kill(ctx, &err))
		return action_failed(&err);
	ctx->patience_ms = clock_now_ms() + PATIENCE_MS;
	struct verdict verdict = run_loop(ctx, decide_witness, LOOK_PEERS, &facts);
	if (!ctx->config.instance.interval_ms)
		return verdict.code == OCF_DEGRADED ? verdict_done(OCF_SUCCESS, "%s", "") : verdict;
	if (!witness_is_marked(ctx, false))
		return verdict_because(REASON_WITNESS_WITHOUT_VOTE, OCF_NOT_RUNNING,
				       "the node attribute systole-%s-witness is gone: this node is restarted as a database node",
				       ctx->config.instance.resource);
	_cleanup_free_ char *unready = rehearsal_tend(ctx, &facts);
	if (unready && verdict_is_well(&verdict))
		verdict = verdict_because(REASON_REHEARSAL_FAILED, OCF_DEGRADED, "%s", unready);
	publish_word(ctx, STATE_WITNESS, true);
	ctx->is_routine = facts.published != TRI_YES;
	identity_predecessor_forget(ctx, &facts);
	guard_tend(ctx, false);
	explain(ctx, &facts, &verdict);
	if (witness_is_needed_soon(&ctx->config, &facts))
		worker_begin(ctx, 0);
	return tell(ctx, ROLE_WITNESS, verdict);
}

struct verdict witness_action(struct context *ctx, const char *action)
{
	const struct instance *in = &ctx->config.instance;
	ctx->preference_asked = true;
	if (str_equal(action, "start")) {
		struct verdict verdict = witness_start(ctx);
		explain_start(ctx, &verdict);
		return verdict;
	}
	if (str_equal(action, "stop"))
		return witness_stop(ctx);
	if (str_equal(action, "monitor"))
		return witness_monitor(ctx);
	if (str_equal(action, "promote"))
		return verdict_because(REASON_EXCLUDED, OCF_ERR_GENERIC, "%s", WITNESS_NOT_PROMOTED);
	if (str_equal(in->notify_type, "pre") && str_equal(in->notify_operation, "promote"))
		worker_begin(ctx, CANDIDATE_MS);
	return verdict_done(OCF_SUCCESS, "%s", "");
}
