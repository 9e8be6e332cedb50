#include "run/action/monitor.h"

#include <stdlib.h>

#include "base/error.h"
#include "base/str.h"
#include "core/action/decide.h"
#include "core/action/decide_warning.h"
#include "core/election/decide_proof.h"
#include "core/facts/facts.h"
#include "core/facts/ownership.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/health/decide_grey.h"
#include "core/health/decide_progress.h"
#include "core/replica/decide_follow.h"
#include "core/report/state_word.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/log.h"
#include "io/proc.h"
#include "run/action/drill.h"
#include "run/action/first_start.h"
#include "run/action/loop.h"
#include "run/action/warnings.h"
#include "run/action/worker.h"
#include "run/archive/archiver.h"
#include "run/backup/backup_needs.h"
#include "run/binlog/holder.h"
#include "run/binlog/syncer.h"
#include "run/cache/warmer.h"
#include "run/clients/tracker.h"
#include "run/cluster/lost.h"
#include "run/cluster/lost_writes.h"
#include "run/cluster/property.h"
#include "run/cluster/publish.h"
#include "run/cluster/tell.h"
#include "run/cluster/trouble.h"
#include "run/compare/compare_tend.h"
#include "run/contents/events.h"
#include "run/contents/identity.h"
#include "run/contents/kept_data.h"
#include "run/contents/system_tables.h"
#include "run/guard/guard.h"
#include "run/hook/hook.h"
#include "run/hook/notifier.h"
#include "run/node/attributes.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/node/workers.h"
#include "run/objects/objects_tend.h"
#include "run/observe/amnesia.h"
#include "run/observe/observe.h"
#include "run/observe/position.h"
#include "run/observe/progress.h"
#include "run/pages/page_checker.h"
#include "run/provision/provision.h"
#include "run/replication/acknowledgement.h"
#include "run/replication/server_watch.h"
#include "run/replication/site_watch.h"
#include "run/server/accounts.h"
#include "run/server/certificates.h"
#include "run/server/disk.h"
#include "run/server/server.h"
#include "run/server/server_options.h"
#include "run/tls/admission.h"
#include "run/tls/handover.h"
#include "run/traffic/batching.h"
#include "run/traffic/connections.h"
#include "run/traffic/throttle.h"

/* What one monitor knows, and has to say so far. */
struct monitor {
	struct context *ctx;
	struct facts facts;
	struct warnings warnings;
	struct verdict found;  /* before any warning */
	struct verdict so_far; /* with the warnings that are known before the chores */
	char *progress;	       /* of a copy, in place of the standing's word; NULL: none */
};

static void monitor_clear(struct monitor *monitor)
{
	facts_clear(&monitor->facts);
	warnings_clear(&monitor->warnings);
	free(monitor->progress);
}

/* Tells whether this is a primary that takes writes. */
static bool is_open(const struct monitor *monitor)
{
	return monitor->found.code == OCF_RUNNING_PROMOTED || monitor->found.code == OCF_DEGRADED_PROMOTED;
}

/* A replica stays connected whatever its credentials become, until the night in which it has to connect anew: it asks the primary now. */
static void credentials_retry(const struct context *ctx)
{
	uint64_t edited_ms;
	if (ctx->config.credentials && file_age_ms(ctx->config.credentials, &edited_ms) &&
	    note_is_older(ctx, NOTE_PUBLISHED, edited_ms + 1))
		note_remove(ctx, NOTE_PUBLISHED);
}

/* For the next monitor: whether this one saw the replica without its source. */
static void disconnected_note(struct context *ctx, const struct facts *facts)
{
	bool disconnected = facts->server.state == SERVER_UP && facts->local_role == ROLE_REPLICA && !facts_receives(facts);
	if (!disconnected && facts->disconnected_before == TRI_YES)
		note_remove(ctx, NOTE_DISCONNECTED);
	else if (disconnected && facts->disconnected_before == TRI_NO)
		note_put(ctx, NOTE_DISCONNECTED, "");
}

/* After a promotion's last notification Pacemaker begins the address and the monitors at once, and clients wait for the address. A monitor
 * that begins before that notification is not held up: the notification waits for its end, and the address for all notifications. One
 * waits, and the other goes: a node with one processor runs two actions at a time, and the address must be one of them. */
#define JUST_PROMOTED_MS 400
#define AFTER_PROMOTION_MS 250

/* True: another monitor has waited for this one, or does. */
static bool let_address_start(const struct context *ctx)
{
	if (note_age_ms(ctx, NOTE_PROMOTED) < JUST_PROMOTED_MS && file_claim(note_path(ctx, NOTE_PROMOTED), note_path(ctx, NOTE_CLAIMED))) {
		clock_pause_ms(AFTER_PROMOTION_MS);
		return false;
	}
	return note_age_ms(ctx, NOTE_CLAIMED) < JUST_PROMOTED_MS;
}

/* What the actions and notifications of the last moment have left, if the process is seen to run: the rest is looked at by the monitor that
 * waits. */
static struct verdict monitor_unseen(struct context *ctx)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	observe(ctx, 0, &facts);
	/* A former primary is one by the local file until the worker comes to that. */
	bool runs =
	    facts.worker == TRI_NO && ctx->server.pid != 0 && proc_state(&ctx->server) == PROC_ALIVE && !proc_is_killed(&ctx->server);
	if (runs && facts.local_role == ROLE_PRIMARY)
		return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
	return runs && facts.local_role == ROLE_REPLICA ? verdict_done(OCF_SUCCESS, "%s", "") : (struct verdict){0};
}

/* Only one node may be promoted, and it is not there. That people have given it up stands in the cluster property. */
static void hear_of_giving_up(struct context *ctx, const struct facts *facts)
{
	struct error err;
	bool lacks_proof = facts->peers_known == TRI_YES && proof_expected(&ctx->config, facts) == PROOF_AWAITED;
	bool waits = (facts->record.mode == RECORD_ALONE || lacks_proof) && facts->local_role == ROLE_REPLICA && facts->peers_known != TRI_NO;
	if (waits && !facts_primary(facts) && property_keep(ctx, &err))
		log_warning("the cluster property that accepts the loss of the unreplicated writes of %s: %s", facts->record.primary,
			    err.sentence);
}

static void monitor_begin(struct monitor *monitor)
{
	struct error why = {0};
	if (context_read_credentials(monitor->ctx, &why))
		warning_set(&monitor->warnings, WARNING_CREDENTIALS, &why);
	monitor->ctx->moment_ms = clock_now_ms() + 300;
	monitor->ctx->patience_ms = clock_now_ms() + 2000;
}

static struct verdict monitor_loop(struct context *ctx, unsigned int look, struct facts *facts)
{
	credentials_retry(ctx);
	struct verdict verdict = run_loop(ctx, decide_monitor, look, facts);
	/* A worker that has ended meanwhile has published what the node is now: that is not to be taken back. */
	if (facts->worker == TRI_YES && worker_has_ended(ctx)) {
		facts_clear(facts);
		verdict = run_loop(ctx, decide_monitor, look, facts);
	}
	sessions_tell(ctx);
	return verdict;
}

/* Judges what the loop has found, before anything is published. Returns what the others are to see of this node. */
static struct publication monitor_judge(struct monitor *monitor)
{
	struct context *ctx = monitor->ctx;
	monitor->progress = warnings_of_loop(ctx, &monitor->facts, &monitor->warnings);
	monitor->so_far = decide_warning(&ctx->config, &monitor->facts, &monitor->warnings, monitor->found);
	return publication_of(&ctx->config, &monitor->facts, &monitor->found);
}

/* Publishes the node's state and score. publication NULL: only the state of a primary that hands over. */
static void standing_publish(struct monitor *monitor, const struct publication *publication)
{
	struct context *ctx = monitor->ctx;
	struct facts *facts = &monitor->facts;
	struct error err = {0};
	/* Whoever takes over looks at what it says of itself. */
	if (grey_hands_over(&ctx->config, facts) && facts->published != TRI_YES && publish_state(ctx, facts, &err) == 0)
		facts->published = TRI_YES;
	ctx->is_routine = facts->published != TRI_YES;
	/* The score goes before the result does: then one transition moves the role, instead of a recovery in place. */
	if (publication) {
		publish_score_as(ctx, facts, publication->score, &publication->unfit);
		if (ctx->config.instance.clustered && facts->published != TRI_YES && publish_state(ctx, facts, &err))
			log_warning("node attributes: %s", err.sentence);
	}
	if (facts_fill_needless(facts, &monitor->found)) {
		log_info("monitor: the request to rebuild this node is dropped, because nothing is wrong with its data");
		wish_forget(ctx, facts);
	}
}

static void monitor_publish(struct monitor *monitor, const struct publication *publication)
{
	struct context *ctx = monitor->ctx;
	const struct facts *facts = &monitor->facts;
	standing_publish(monitor, publication);
	if (facts->peers_known == TRI_YES && facts->local_role == ROLE_REPLICA && !facts_primary(facts))
		score_mend(ctx);
	publish_property(ctx, facts);
	publish_word(ctx, monitor->progress ? monitor->progress : publication->word, publication->word_is_urgent);
	/* A primary that has failed moves at once; its address for reads with the instance. */
	if (monitor->found.code != OCF_FAILED_PROMOTED && monitor->found.code != OCF_NOT_RUNNING)
		publish_reads(ctx, publication->reads);
}

/* Removes the requests and notes that are settled. */
static void settled_forget(struct monitor *monitor)
{
	struct context *ctx = monitor->ctx;
	const struct facts *facts = &monitor->facts;
	/* A request lasts for one monitor, so that none outlives its command. */
	if (facts->alone_asked != TRI_UNKNOWN)
		(void)attribute_set(ctx, ATTRIBUTE_RUN_ALONE, nullptr, ctx->deadline_ms, &ctx->last);
	if (facts->replaced && facts_in_sync(facts, &monitor->so_far))
		note_remove(ctx, NOTE_REPLACED);
	/* It has been compared with the primary since. */
	if (facts->peers_known == TRI_YES && facts_in_sync(facts, &monitor->so_far))
		note_remove(ctx, NOTE_ESCAPED);
}

static void failed_promotions_forget(struct context *ctx, const struct facts *facts)
{
	if (facts->promotions_failed && facts_receives(facts))
		note_remove(ctx, NOTE_UNPROMOTED);
}

/* The controller that has the score's change and a failure within milliseconds waits a whole second for its own writes. The pause is
 * time enough to hear of a disk that the server may have died of. */
static void failure_examine(struct monitor *monitor)
{
	if (!server_has_failed(&monitor->facts, &monitor->so_far))
		return;
	disk_ask(monitor->ctx, false);
	clock_pause_ms(60);
	disk_look(monitor->ctx, &monitor->facts);
}

static void warnings_find(struct monitor *monitor)
{
	warnings_gather(monitor->ctx, &monitor->facts, &monitor->so_far, &monitor->warnings);
}

#define CONTENTS_MS 1000

/* Keeps the identity and the events of a writable primary up to date. */
static void contents_tend(struct monitor *monitor)
{
	struct context *ctx = monitor->ctx;
	const struct facts *facts = &monitor->facts;
	struct error why = {0};
	uint64_t answer_ms = ctx->answer_ms;
	if (!ctx->sql || facts->server.writable != TRI_YES || facts_disk_ill(facts) || facts->grey.lock_ms || facts_engine_hangs(facts))
		return;
	ctx->answer_ms = CONTENTS_MS;
	if (ctx->config.instance.clustered)
		identity_tend(ctx, facts);
	if (ctx->config.manage_events && events_tend(ctx, facts, &why))
		warning_set(&monitor->warnings, WARNING_EVENTS, &why);
	ctx->answer_ms = answer_ms;
}

static void syncer_keep(struct context *ctx, const struct facts *facts)
{
	syncer_tend(ctx, facts, server_watch);
}

static void comparer_keep(struct monitor *monitor)
{
	compare_tend(monitor->ctx, &monitor->facts, is_open(monitor), objects_tend);
}

static void archiver_keep(struct monitor *monitor)
{
	if (ownership_of(&monitor->facts) == OWNERSHIP_FOREIGN)
		archiver_end(monitor->ctx);
	else
		archiver_tend(monitor->ctx, &monitor->facts, is_open(monitor));
}

static void guard_keep(struct monitor *monitor)
{
	guard_tend(monitor->ctx, is_open(monitor));
}

static void workers_judge(struct monitor *monitor)
{
	char *trouble = workers_trouble(monitor->ctx);
	monitor->warnings.of[WARNING_WORKER] = trouble ? trouble : holder_trouble(monitor->ctx);
}

enum when {
	WHEN_ALWAYS,
	WHEN_ROUTINE, /* see is_routine in struct context */
	WHEN_OPEN,    /* on a primary that takes writes */
};

/* What a monitor does after its decision, in this order. A chore that starts a worker closes the connection to the server, so those that
 * need it come first. */
static const struct chore {
	enum when when;
	void (*run)(struct context *ctx, const struct facts *facts);
	void (*run_on_monitor)(struct monitor *monitor); /* in place of run, if it needs the result or the warnings */
	bool in_probe;					 /* a probe does it too */
} chores[] = {
    {WHEN_ALWAYS, .run = hear_of_giving_up},
    {WHEN_ALWAYS, .run_on_monitor = settled_forget, .in_probe = true},
    {WHEN_ALWAYS, .run = disconnected_note, .in_probe = true},
    {WHEN_ROUTINE, .run = server_edits_note, .in_probe = true},
    {WHEN_ALWAYS, .run = handover_tend},
    {WHEN_ALWAYS, .run = certificates_tend, .in_probe = true},
    {WHEN_ROUTINE, .run = accounts_outsiders_note},
    {WHEN_ROUTINE, .run = admission_publish},
    {WHEN_ROUTINE, .run = server_arguments_note},
    {WHEN_ROUTINE, .run = backup_needs_tend},
    {WHEN_ROUTINE, .run = hook_confirm, .in_probe = true},
    {WHEN_ALWAYS, .run = admission_hurry},
    {WHEN_ALWAYS, .run = position_note},
    {WHEN_ALWAYS, .run = connections_tend},
    {WHEN_ALWAYS, .run = batching_tend},
    {WHEN_ALWAYS, .run = gather_tend}, /* these first: the pace takes the delay that it finds for the configured one */
    {WHEN_ALWAYS, .run = pace_tend},
    {WHEN_ALWAYS, .run = failed_promotions_forget, .in_probe = true},
    {WHEN_ALWAYS, .run_on_monitor = failure_examine, .in_probe = true},
    {WHEN_ALWAYS, .run_on_monitor = warnings_find},
    {WHEN_OPEN, .run = acknowledgement_repeat},
    {WHEN_OPEN, .run_on_monitor = contents_tend},
    {WHEN_ALWAYS, .run = identity_predecessor_forget},
    {WHEN_ALWAYS, .run = syncer_keep},
    {WHEN_ALWAYS, .run = power_safety_say},
    {WHEN_ALWAYS, .run = tracker_tend},
    {WHEN_ALWAYS, .run = warmer_tend},
    {WHEN_ALWAYS, .run_on_monitor = comparer_keep},
    {WHEN_ALWAYS, .run = page_checker_tend},
    {WHEN_ALWAYS, .run_on_monitor = archiver_keep},
    {WHEN_ROUTINE, .run = system_tables_tend},
    {WHEN_ALWAYS, .run = drill_tend},
    {WHEN_ALWAYS, .run = site_watch_tend},
    {WHEN_ALWAYS, .run_on_monitor = guard_keep},
    {WHEN_ALWAYS, .run_on_monitor = workers_judge},
};

/* Does the chores that are due. Returns the monitor's result, with all warnings. */
static struct verdict chores_run(struct monitor *monitor, bool is_probe)
{
	const bool is_due[] = {[WHEN_ALWAYS] = true, [WHEN_ROUTINE] = monitor->ctx->is_routine, [WHEN_OPEN] = is_open(monitor)};
	for (const struct chore *chore = chores; chore < chores + countof(chores); chore++) {
		if (!is_due[chore->when] || (is_probe && !chore->in_probe))
			continue;
		if (chore->run)
			chore->run(monitor->ctx, &monitor->facts);
		else
			chore->run_on_monitor(monitor);
	}
	return decide_warning(&monitor->ctx->config, &monitor->facts, &monitor->warnings, monitor->found);
}

/* Returns the message for a stall of a running server, or STEP_NONE. It replaces a result that would hide it. */
static struct verdict stall_find(struct context *ctx, struct facts *facts, struct verdict *found)
{
	bool runs = verdict_is_well(found) || found->code == OCF_DEGRADED || found->code == OCF_DEGRADED_PROMOTED;
	if (!runs)
		return (struct verdict){0};
	const struct verdict seen = progress_observe(ctx, facts);
	if (seen.id == REASON_REPLICATION_STALLED)
		facts->behind_still_ms = seen.number;
	/* The receiver has forgotten its error, and is about to meet it again. */
	if (*ctx->receiver_error && (found->id == REASON_NOT_CONNECTED || (seen.step != STEP_NONE && verdict_is_well(found))))
		*found = verdict_remedy(
		    verdict_because(REASON_NOT_CONNECTED, OCF_DEGRADED, "not connected to the primary: %s", ctx->receiver_error),
		    "Fix the cause: it is tried again");
	const struct verdict stall = stall_explained(found, &seen);
	if (stall.step != STEP_NONE && (verdict_is_well(found) || found->id == REASON_REPLICATION_LAG))
		*found = stall;
	return stall;
}

/* Tells whether a replica finds for the first time that the primary does not answer. That may have died with the DC. Publishing then waits
 * until Corosync has noticed, so a degraded result would come just before the promotion, and delay it by half a minute: see tell.c. */
static bool primary_may_have_died(const struct context *ctx, const struct verdict *verdict)
{
	bool is_by_pacemaker = ctx->config.instance.clustered && !ctx->config.instance.by_hand;
	return is_by_pacemaker && verdict->code == OCF_DEGRADED && verdict->id == REASON_PRIMARY_UNREACHABLE &&
	       !is_explained(ctx, verdict->id);
}

/* Pacemaker's first look at a node, also after a cleanup. It starts no worker, and leaves what crm_mon shows to the recurring monitor. */
static struct verdict probe(struct context *ctx)
{
	_cleanup_(monitor_clear) struct monitor monitor = {.ctx = ctx};
	monitor_begin(&monitor);
	/* If Pacemaker was started again, the attributes have gone with it, and a primary without a score would be demoted as soon as
	 * maintenance is over. */
	tell_anew(ctx);
	note_remove(ctx, NOTE_RELOADED);
	monitor.found = monitor_loop(ctx, LOOK_SERVER, &monitor.facts);
	const struct publication publication = monitor_judge(&monitor);
	/* A start may follow a probe without a stop, and must not find that the node serves reads. */
	if (publication.reads != TRI_YES) {
		reads_forget(ctx);
		monitor.facts.reads_before = TRI_UNKNOWN;
		monitor.facts.published = published_state(ctx, &monitor.facts);
	}
	standing_publish(&monitor, monitor.found.code == OCF_NOT_RUNNING ? nullptr : &publication);
	const struct verdict result = chores_run(&monitor, true);
	if (result.code == OCF_NOT_RUNNING)
		first_probe_explain(ctx);
	return result;
}

static struct verdict recurring_monitor(struct context *ctx)
{
	_cleanup_(monitor_clear) struct monitor monitor = {.ctx = ctx};
	struct facts *facts = &monitor.facts;
	struct error why = {0};
	monitor_begin(&monitor);
	if (server_tmpdir_tend(ctx, &why))
		warning_set(&monitor.warnings, WARNING_FULL, &why);
	monitor.found = monitor_loop(ctx, LOOK_SERVER | LOOK_BINLOGS, facts);
	if (lost_tend(ctx, facts, &ctx->last))
		monitor.found =
		    verdict_as(facts->local_role == ROLE_PRIMARY ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC, action_failed(&ctx->last));
	const struct verdict stall = stall_find(ctx, facts, &monitor.found);
	const struct publication publication = monitor_judge(&monitor);
	monitor_publish(&monitor, &publication);
	const struct verdict result = chores_run(&monitor, false);
	bool is_left_to_next_monitor = primary_may_have_died(ctx, &result);
	explain(ctx, facts, &result);
	if (explain_stall(ctx, facts, &stall))
		notifier_wake(ctx);
	kept_data_publish(ctx, facts);
	publish_hook(ctx, monitor.warnings.of[WARNING_HOOK]);
	const struct verdict told = tell(ctx, facts->local_role, is_left_to_next_monitor ? verdict_done(OCF_SUCCESS, "%s", "") : result);
	lost_writes_tend(ctx);
	return told;
}

struct verdict action_monitor(struct context *ctx)
{
	if (!ctx->config.instance.interval_ms)
		return probe(ctx);
	const struct verdict unseen = let_address_start(ctx) ? monitor_unseen(ctx) : (struct verdict){0};
	return unseen.step == STEP_DONE ? unseen : recurring_monitor(ctx);
}
