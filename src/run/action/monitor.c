#include "run/action/monitor.h"

#include <stdio.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/action/decide.h"
#include "core/config/config.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/health/decide_grey.h"
#include "core/replica/decide_follow.h"
#include "core/replica/decide_reads.h"
#include "core/report/state_word.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/log.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/action/loop.h"
#include "run/binlog/binlogs.h"
#include "run/cluster/instances.h"
#include "run/cluster/publish.h"
#include "run/cluster/tell.h"
#include "run/cluster/trouble.h"
#include "run/node/context.h"
#include "run/node/parameters.h"
#include "run/node/room.h"
#include "run/node/store.h"
#include "run/observe/observe.h"
#include "run/provision/files.h"
#include "run/provision/provision.h"
#include "run/replication/followers.h"
#include "run/server/disk.h"
#include "run/traffic/connections.h"
#include "run/traffic/group_commit.h"
#include "run/traffic/throttle.h"

/* A file that was lost, or opened to others, is no failure of the server and no reason to take it from its clients. */
static struct verdict credentials_missed(const struct verdict *verdict, const struct error *why)
{
	if (verdict->code == OCF_SUCCESS || verdict->code == OCF_DEGRADED)
		return verdict_done(OCF_DEGRADED, "%s", why->sentence);
	if (verdict->code == OCF_RUNNING_PROMOTED || verdict->code == OCF_DEGRADED_PROMOTED)
		return verdict_done(OCF_DEGRADED_PROMOTED, "%s", why->sentence);
	return *verdict;
}

/* What is wrong with parameters and variables is said when nothing else is, or when it is the cause. */
static struct verdict settings_missed(const struct context *ctx, const struct verdict *verdict)
{
	_cleanup_free_ char *refused = NULL;
	struct error why;
	const char *missed = ctx->config.doubt ? ctx->config.doubt : ctx->contradiction;
	bool well = verdict->code == OCF_SUCCESS || verdict->code == OCF_RUNNING_PROMOTED || ctx->shut_out;
	if (!ctx->config.instance.interval_ms || !well || (!missed && (file_read(ctx->sysvars_file, 1024, &refused, &why) || !refused)))
		return *verdict;
	error_set(&why, OCF_ERR_GENERIC, "%s", missed ? missed : refused);
	return credentials_missed(verdict, &why);
}

static struct verdict restart_missed(const struct context *ctx, const struct verdict *verdict)
{
	bool looks = ctx->config.instance.interval_ms && ctx->config.instance.clustered && verdict->code == OCF_SUCCESS;
	const char *stale = looks ? parameter_stale(ctx) : NULL;
	return stale ? verdict_done(OCF_DEGRADED, "the server has the old value of parameter %s: restart it on this node", stale)
		     : *verdict;
}

/* A replica stays connected whatever its credentials become, until the night in which it has to connect anew: it asks the primary now. */
static void credentials_retry(const struct context *ctx)
{
	uint64_t edited_ms, asked_ms;
	if (ctx->config.credentials && file_age_ms(ctx->config.credentials, &edited_ms) && file_age_ms(ctx->published_file, &asked_ms) &&
	    edited_ms < asked_ms)
		store_remove(ctx->published_file);
}

static struct verdict login_missed(const struct context *ctx, const struct verdict *verdict)
{
	_cleanup_free_ char *denied = NULL;
	if (!ctx->config.instance.interval_ms || verdict->code != OCF_SUCCESS || file_read(ctx->denied_file, 1024, &denied, NULL) ||
	    !denied)
		return *verdict;
	return verdict_done(OCF_DEGRADED, "Access denied to new connections: correct [replication] in %.64s (%.300s)",
			    ctx->config.credentials, denied);
}

/* All is well until the next election, which will not be held, or until an address is with a replica. `systole` finds that by itself. */
static struct verdict notify_missed(const struct context *ctx, const struct verdict *verdict)
{
	struct error why;
	bool well = verdict->code == OCF_SUCCESS || verdict->code == OCF_RUNNING_PROMOTED;
	if (!ctx->config.instance.interval_ms || !well)
		return *verdict;
	if (config_check_notify(&ctx->config, &why) == 0 && (verdict->code != OCF_RUNNING_PROMOTED || colocation_check(ctx, &why) == 0))
		return *verdict;
	return credentials_missed(verdict, &why);
}

static bool room_is_scarce(const struct context *ctx, struct error *why)
{
	_cleanup_free_ char *binlogs = binlogs_directory(ctx);
	return room_foresee(ctx->config.datadir, why) || (binlogs && room_foresee(binlogs, why));
}

/* A server whose disk is full waits, or ends, and says why in its log only. */
static struct verdict room_missed(const struct context *ctx, const struct verdict *verdict)
{
	struct error why;
	if (!ctx->config.instance.interval_ms)
		return *verdict;
	if (room_check(ctx->config.datadir, &why) == 0)
		return *verdict->reason || !room_is_scarce(ctx, &why) ? *verdict : credentials_missed(verdict, &why);
	if (*verdict->reason)
		error_set(&why, OCF_ERR_GENERIC, "%.200s (%.500s)", why.sentence, verdict->reason);
	struct verdict full = credentials_missed(verdict, &why);
	snprintf(full.reason, sizeof(full.reason), "%.500s", why.sentence);
	return full;
}

/* For the next monitor: whether this one saw the replica without its source. */
static void disconnected_note(struct context *ctx, const struct facts *facts)
{
	struct error ignored;
	bool disconnected = facts->server.state == SERVER_UP && facts->local_role == ROLE_REPLICA && !facts_receives(facts);
	if (!disconnected && facts->disconnected_before == TRI_YES)
		store_remove(ctx->disconnected_file);
	else if (disconnected && facts->disconnected_before == TRI_NO)
		(void)store_write(ctx, ctx->disconnected_file, "", &ignored);
}

/* Of a copy that is under way; false: that is not known. */
static bool copy_percent(struct context *ctx, uint64_t bytes, uint64_t *ret_percent)
{
	struct sql_rows rows = {0};
	struct error ignored;
	const char *text = NULL;
	bool known = false;
	if (bytes) {
		*ret_percent = copy_counted(ctx) * 100 / bytes;
		known = true;
	} else if (ctx->sql && dialect_statement(ctx->dialect, STATEMENT_CLONE_PROGRESS) &&
		   context_query(ctx, ctx->sql, STATEMENT_CLONE_PROGRESS, &rows, &ignored, NULL) == SQL_OK) {
		text = rows.rows ? sql_value(&rows, 0, "percent") : NULL;
		known = text && parse_u64(text, 0, UINT64_MAX, ret_percent);
		sql_rows_clear(&rows);
	}
	/* How much there is, is an estimate. */
	if (known && *ret_percent > 99)
		*ret_percent = 99;
	return known;
}

/* What the worker is about, for crm_mon; *word gets the percent in steps, for each change of it is written into the CIB. NULL: no word. */
static char *provisioning(struct context *ctx, char **word)
{
	_cleanup_free_ char *text = NULL;
	struct error ignored;
	uint64_t bytes = 0, percent;
	if (file_read(ctx->progress_file, 512, &text, &ignored) || !text)
		return NULL;
	const char *what = text;
	/* The server remembers the last copy's progress when it is over. */
	if (!parse_digits(&what, &bytes) || !str_starts(what, " copies from ") || !copy_percent(ctx, bytes, &percent))
		return str_printf("provisioning:%s", what);
	*word = str_printf("provisioning %llu%%", (unsigned long long)percent / 10 * 10);
	return str_printf("provisioning %llu%%:%s", (unsigned long long)percent, what);
}

/* After a promotion's last notification Pacemaker begins the address and the monitors at once, and clients wait for the address. A monitor
 * that begins before that notification is not held up: the notification waits for its end, and the address for all notifications. One
 * waits, and the other goes: a node with one processor runs two actions at a time, and the address must be one of them. */
#define JUST_PROMOTED_MS 400
#define AFTER_PROMOTION_MS 250

static bool just_promoted(const char *file)
{
	uint64_t age_ms;
	return file_age_ms(file, &age_ms) && age_ms < JUST_PROMOTED_MS;
}

/* True: another monitor has waited for this one, or does. */
static bool let_address_start(const struct context *ctx)
{
	if (!ctx->config.instance.interval_ms)
		return false;
	if (just_promoted(ctx->promoted_file) && file_claim(ctx->promoted_file, ctx->claimed_file)) {
		clock_pause_ms(AFTER_PROMOTION_MS);
		return false;
	}
	return just_promoted(ctx->claimed_file);
}

/* What the actions and notifications of the last moment have left, if the process is seen to run: the rest is looked at by the monitor that
 * waits. */
static struct verdict monitor_unseen(struct context *ctx)
{
	struct facts facts = {0};
	struct verdict verdict = {0};
	observe(ctx, 0, &facts);
	/* A former primary is one by the local file until the worker comes to that. */
	bool runs =
	    facts.worker == TRI_NO && ctx->server.pid != 0 && proc_state(&ctx->server) == PROC_ALIVE && !proc_is_killed(&ctx->server);
	if (runs && facts.local_role == ROLE_PRIMARY)
		verdict = verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
	else if (runs && facts.local_role == ROLE_REPLICA)
		verdict = verdict_done(OCF_SUCCESS, "%s", "");
	facts_clear(&facts);
	return verdict;
}

/* A primary that is alone may stay so for hours: its followers need it all the same. What is wrong with itself is said first. */
static struct verdict monitor_followers(struct context *ctx, uint64_t epoch, struct verdict verdict)
{
	bool well = verdict.code == OCF_RUNNING_PROMOTED;
	if (!well && verdict.code != OCF_DEGRADED_PROMOTED)
		return verdict;
	_cleanup_free_ char *sentence = followers_tend(ctx, epoch, well);
	return well && sentence ? verdict_done(OCF_DEGRADED_PROMOTED, "%.500s", sentence) : verdict;
}

/* Only one node may be promoted, and it is not there. That people have given it up stands in the cluster property. */
static void hear_of_giving_up(struct context *ctx, const struct facts *facts)
{
	struct error err;
	bool waits = facts->record.mode == RECORD_ALONE && facts->local_role == ROLE_REPLICA && facts->peers_known != TRI_NO;
	if (ctx->config.instance.interval_ms && waits && !facts_primary(facts) && property_keep(ctx, &err))
		log_warning("the cluster property that may give up what %s took alone: %s", facts->record.primary, err.sentence);
}

/* The controller that has the score's change and this result within milliseconds waits a whole second for its own writes. The pause is time
 * enough to hear of a disk that the server may have died of. */
static struct verdict server_failed(struct context *ctx, struct facts *facts, const struct verdict *verdict)
{
	disk_ask(ctx, false);
	clock_pause_ms(60);
	disk_look(ctx, facts);
	struct verdict disk = decide_disk(facts, verdict->code);
	return disk.step == STEP_NONE ? *verdict : verdict_done(verdict->code, "%.200s (%.300s)", disk.reason, verdict->reason);
}

struct verdict action_monitor(struct context *ctx)
{
	if (let_address_start(ctx)) {
		struct verdict unseen = monitor_unseen(ctx);
		if (unseen.step == STEP_DONE)
			return unseen;
	}
	struct facts facts = {0};
	struct error err = {0}, missed = {0};
	_cleanup_free_ char *progress = NULL, *word = NULL;
	int rc = context_read_credentials(ctx, &missed);
	ctx->moment_ms = clock_now_ms() + 300;
	ctx->patience_ms = clock_now_ms() + 2000;
	/* A probe. If Pacemaker was started again, the attributes have gone with it, and a primary without a
	 * score would be demoted as soon as maintenance is over. */
	if (!ctx->config.instance.interval_ms)
		tell_anew(ctx);
	credentials_retry(ctx);
	unsigned int look = LOOK_SERVER | (ctx->config.instance.interval_ms ? LOOK_BINLOGS : 0u);
	struct verdict verdict = run_loop(ctx, decide_monitor, look, &facts);
	sessions_tell(ctx);
	if (rc)
		verdict = credentials_missed(&verdict, &missed);
	else if (facts.server.state == SERVER_UNKNOWN && *ctx->last.sentence && !facts_disk_ill(&facts))
		verdict = verdict_done(verdict.code, "%.300s: %.400s", verdict.reason, ctx->last.sentence);
	/* Whoever takes over looks at what it says of itself. */
	if (grey_hands_over(&ctx->config, &facts) && facts.published != TRI_YES && publish_state(ctx, &facts, &err) == 0)
		facts.published = TRI_YES;
	/* The score goes before the result does: then one transition moves the role, instead of a recovery in place. */
	if (verdict.code != OCF_NOT_RUNNING || ctx->config.instance.interval_ms) {
		publish_score(ctx, &facts);
		if (ctx->config.instance.clustered && facts.published != TRI_YES && publish_state(ctx, &facts, &err))
			log_warning("node attributes: %s", err.sentence);
	}
	if (facts.worker == TRI_YES)
		progress = provisioning(ctx, &word);
	if (facts_fill_needless(&facts, &verdict)) {
		log_info("monitor: it was to be filled again, and nothing is wrong with what it holds: that is forgotten");
		wish_forget(ctx, &facts);
	}
	if (ctx->config.instance.interval_ms && facts.peers_known == TRI_YES && facts.local_role == ROLE_REPLICA && !facts_primary(&facts))
		score_mend(ctx);
	if (ctx->config.instance.interval_ms) {
		publish_property(ctx, &facts);
		publish_word(ctx, word ? word : state_word(&facts, &verdict));
		/* A primary that has failed moves at once; its address for reads with the instance. */
		if (verdict.code != OCF_FAILED_PROMOTED && verdict.code != OCF_NOT_RUNNING)
			publish_reads(ctx, decide_reads(&ctx->config, &facts));
	}
	hear_of_giving_up(ctx, &facts);
	if (facts.replaced && facts_in_sync(&facts, &verdict))
		store_remove(ctx->replaced_file);
	disconnected_note(ctx, &facts);
	if (ctx->config.instance.interval_ms) {
		connections_tend(ctx, &facts);
		gather_tend(ctx, &facts); /* first: the pace takes the delay that it finds for the configured one */
		pace_tend(ctx, &facts);
	}
	if (facts.promotions_failed && facts_receives(&facts))
		store_remove(ctx->unpromoted_file);
	if (verdict.code == OCF_FAILED_PROMOTED || (verdict.code == OCF_NOT_RUNNING && *verdict.reason && !facts.killed_ms))
		verdict = server_failed(ctx, &facts, &verdict);
	if (progress)
		verdict = verdict_done(verdict.code, "%.500s", progress);
	if (ctx->config.instance.interval_ms && ctx->config.followers.count)
		verdict = monitor_followers(ctx, facts.primary_epoch, verdict);
	verdict = login_missed(ctx, &verdict);
	verdict = settings_missed(ctx, &verdict);
	verdict = restart_missed(ctx, &verdict);
	if (!facts_disk_ill(&facts))
		verdict = room_missed(ctx, &verdict);
	if (ctx->config.instance.interval_ms)
		explain(ctx, &facts, &verdict);
	verdict = tell(ctx, facts.local_role, notify_missed(ctx, &verdict));
	facts_clear(&facts);
	return verdict;
}
