#include "run/cluster/tell.h"

#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/config/param.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/verdict.h"
#include "io/proc_program.h"
#include "run/cluster/permanent.h"
#include "run/cluster/publish.h"
#include "run/node/attributes.h"
#include "run/node/context.h"
#include "run/node/store.h"

/* Of two monitors of one role the more frequent one tells what is wrong. */
enum teller {
	TELLER_THIS,
	TELLER_OTHER,
	TELLER_LOST, /* that one is not run any more, while this one is */
};
/* Both begin at once. One that is as rare as this does not tell before it has seen that there is no other. */
#define RARE_MS 5000

/* After this time since its last end, it would have ended again even if Pacemaker had had to end it. */
static uint64_t silence_ms(const struct context *ctx, uint64_t interval_ms)
{
	return ctx->config.instance.timeout_ms + 2 * interval_ms;
}

/* A refusal calls a promotion off, which has ended the monitors, and it is shown for half a minute only. */
static bool lost_in_refusal(const struct context *ctx, uint64_t interval_ms, uint64_t age_ms)
{
	uint64_t refused_ms = note_age_ms(ctx, NOTE_REFUSED);
	return refused_ms < age_ms && refused_ms > 2 * interval_ms;
}

/* The file: interval and role. */
static enum teller teller_now(const struct context *ctx, enum role role)
{
	uint64_t interval_ms = 0, age_ms = note_age_ms(ctx, NOTE_TELLER);
	_cleanup_free_ char *before = age_ms == UINT64_MAX ? nullptr : note_get(ctx, NOTE_TELLER),
			    *now = str_printf("%llu %s", (unsigned long long)ctx->config.instance.interval_ms, role_name(role));
	const char *rest = before;
	bool ran = note_age_ms(ctx, NOTE_LISTENER) < silence_ms(ctx, ctx->config.instance.interval_ms);
	bool same = str_equal(before, now);
	bool other = rest && parse_digits(&rest, &interval_ms) && interval_ms < ctx->config.instance.interval_ms && *rest == ' ' &&
		     str_equal(rest + 1, role_name(role));
	bool lost = age_ms >= silence_ms(ctx, interval_ms) || lost_in_refusal(ctx, interval_ms, age_ms);
	bool listens = other && !(lost && ran);
	bool first = ctx->config.instance.interval_ms >= RARE_MS && !other && !same;
	note_put(ctx, listens ? NOTE_LISTENER : NOTE_TELLER, listens ? "" : now);
	if (listens || first)
		return TELLER_OTHER;
	return other ? TELLER_LOST : TELLER_THIS;
}

/* A monitor that has failed when its node joins has no entry that could be deleted, either (see below), and no node is promoted for half a
 * minute. So of a primary that the guard has killed, only the missing score tells until the node has joined: Pacemaker demotes it for that. */
#define JOINS_MS 5000

static bool is_told_later(const struct context *ctx)
{
	const char *role = env_get(ctx->env, "OCF_RESKEY_CRM_meta_role");
	return role && str_in_list("Promoted Master", role) && note_age_ms(ctx, NOTE_OUTSIDE) < JOINS_MS;
}

/* Pacemaker takes a recurring monitor's sentence only when its code changes, and crm_mon keeps it until a cleanup. So each thing is told once,
 * and then all is well: of a monitor whose last result was a degraded one it keeps no entry that could be deleted, and when another DC has
 * begun that monitor, a promotion waits half a minute for its end. And a promotion that is called off ends the monitor that was degraded
 * last, which is not begun again before another one is: then that one says so. Numbers in a sentence are no other thing; another
 * role has monitors of its own, and so have changed parameters, for which Pacemaker also deletes what crm_mon shows. The file: TOLD_LAST
 * when it was the last result, else TOLD_ONCE; in WHOSE characters the role's letter and the parameters' checksum; the sentence. */
#define TOLD_LAST '+'
#define TOLD_ONCE '-'
#define WHOSE 9

#define OVER_MS 60000

/* Deletes this node's entry of an operation from the CIB, if it meets an XPath condition. Otherwise no transition is aborted. Unlike a
 * cleanup, this causes no probe. Destructive. */
static int entry_delete(const struct context *ctx, const char *operation, const char *condition)
{
	_cleanup_free_ char *xpath = str_printf("//node_state[@uname='%s']//lrm_rsc_op[@id='%s_%s'][%s]", ctx->config.instance.node,
						ctx->config.instance.resource, operation, condition);
	return program_run(&(struct program){.argv = WORDS("cibadmin", "--delete", "--xpath", xpath), .limit_ms = 1000},
			   &(struct error){0});
}

/* The feature set of Pacemaker 2.1.7. From there on, a change of an entry by cibadmin makes the nodes elect a DC, and send their entries
 * anew. */
#define FIRST_THAT_ELECTS "3.19.0"

static bool pacemaker_has(const struct context *ctx, const char *feature_set)
{
	const char *features = env_get(ctx->env, "OCF_RESKEY_crm_feature_set");
	return features && strverscmp(features, feature_set) >= 0;
}

/* Deletes this node's last degraded result, or crm_mon might show it for ever. A real failure stays. Where the deletion would cause an
 * election, the entry would be back at once. */
static void degraded_result_delete(const struct context *ctx)
{
	_cleanup_free_ char *degraded = str_printf("@rc-code=%d or @rc-code=%d", OCF_DEGRADED, OCF_DEGRADED_PROMOTED);
	note_remove(ctx, NOTE_SAID);
	if (!pacemaker_has(ctx, FIRST_THAT_ELECTS))
		(void)entry_delete(ctx, "last_failure_0", degraded);
}

/* Deletes what the cancelled monitors of one role have left pending. Pacemaker stores a degraded result elsewhere, so a monitor without a
 * good one stays pending, and Pacemaker 3's `crm_resource --wait` never ends. The note lists the intervals of those that ended degraded. */
static void pending_delete(const struct context *ctx, enum note_id note)
{
	_cleanup_free_ char *text = note_get(ctx, note);
	if (!text || !ctx->config.instance.node)
		return;
	uint64_t interval_ms;
	for (const char *at = text; parse_digits(&at, &interval_ms); at += strspn(at, " ")) {
		_cleanup_free_ char *operation = str_printf("monitor_%llu", (unsigned long long)interval_ms);
		if (entry_delete(ctx, operation, "@call-id=-1"))
			return; /* the note stays for the next monitor */
	}
	note_remove(ctx, note);
}

/* Adds this monitor to its role's note, or takes it out. */
static void monitor_note(const struct context *ctx, enum note_id note, bool degraded)
{
	_cleanup_free_ char *text = note_get(ctx, note);
	_cleanup_strbuf_ struct strbuf list = {0};
	uint64_t own_ms = ctx->config.instance.interval_ms, interval_ms;
	for (const char *at = text ? text : ""; parse_digits(&at, &interval_ms); at += strspn(at, " "))
		if (interval_ms != own_ms)
			strbuf_addf(&list, "%llu ", (unsigned long long)interval_ms);
	if (degraded)
		strbuf_addf(&list, "%llu ", (unsigned long long)own_ms);
	if (list.text || text)
		note_put(ctx, note, list.text);
}

/* Notes whether this monitor ends degraded, and deletes what the other role's monitors have left pending. */
static void pending_tend(const struct context *ctx, bool promoted, bool degraded)
{
	if (!ctx->config.instance.clustered)
		return;
	monitor_note(ctx, promoted ? NOTE_DEGRADED_PRIMARY : NOTE_DEGRADED_REPLICA, degraded);
	pending_delete(ctx, promoted ? NOTE_DEGRADED_REPLICA : NOTE_DEGRADED_PRIMARY);
}

/* After a promotion, replicas need a moment to connect, to acknowledge and to catch up. */
#define SETTLING_MS 10000

/* A worker has a week. One that is stuck must not leave its node out for that long under a clean crm_mon. */
#define WORKER_QUIET_MS 600000

/* Tells whether a degraded result is a state that ends by itself, and so is no failed action. db-state and `systole` show it anyway. */
static bool is_passing(const struct context *ctx, const struct verdict *verdict)
{
	if (verdict->id == REASON_RECOVERING || verdict->id == REASON_PROVISIONING)
		return !note_is_older(ctx, NOTE_WORKER_MARKER, WORKER_QUIET_MS);
	bool of_new_primary = verdict->id == REASON_NO_REPLICA_ACKNOWLEDGES || verdict->id == REASON_COMMITS_WAIT;
	bool of_its_replica = verdict->id == REASON_NOT_CONNECTED || verdict->id == REASON_REPLICATION_LAG;
	return (of_new_primary || of_its_replica) && promotion_age_ms(ctx) < SETTLING_MS;
}

/* A result does not stay in crm_mon. From Pacemaker 2.1.6 on it is hidden after the failure-timeout, which is 60 s, and every version deletes
 * it when an earlier failure of the node expires. So an attribute takes over. The result cannot be renewed: a change of its entry makes
 * Pacemaker elect a DC, and to return it again has the risks above. */
#define LASTING_MS 50000

struct verdict tell(struct context *ctx, enum role role, struct verdict verdict)
{
	_cleanup_free_ char *said = nullptr;
	const char *before = nullptr;
	bool promoted = verdict.code == OCF_DEGRADED_PROMOTED || verdict.code == OCF_RUNNING_PROMOTED;
	bool degraded = verdict.code == OCF_DEGRADED_PROMOTED || verdict.code == OCF_DEGRADED;
	struct verdict well = verdict_done(promoted ? OCF_RUNNING_PROMOTED : OCF_SUCCESS, "%s", "");
	if (ctx->config.instance.by_hand)
		return verdict;
	if (verdict.code != well.code && is_told_later(ctx))
		return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
	if (!degraded && verdict.code != well.code)
		return verdict;
	if (degraded && is_passing(ctx, &verdict)) {
		verdict = well;
		degraded = false;
	}
	enum teller teller = teller_now(ctx, role);
	if (teller == TELLER_OTHER) {
		pending_tend(ctx, promoted, false);
		return well;
	}
	if (teller == TELLER_LOST && !degraded)
		verdict = verdict_because(REASON_MONITOR_RESUMED, promoted ? OCF_DEGRADED_PROMOTED : OCF_DEGRADED,
					  "Pacemaker had stopped the frequent monitor; this result restarts it, no action needed");
	_cleanup_free_ char *cut = str_ndup(verdict.reason, strcspn(verdict.reason, "0123456789:")),
			    *now = str_printf("%c%08x%s", promoted ? 'p' : 'u', ctx->config.checksum, cut);
	_cleanup_free_ char *text = note_get(ctx, NOTE_SAID);
	if (!str_empty(text) && !strncmp(text + 1, now, WHOSE) && teller != TELLER_LOST)
		before = text;
	degraded = degraded || teller == TELLER_LOST;
	bool same = before && str_equal(before + 1, now), told = degraded && (!before || (!same && *before == TOLD_ONCE));
	if (degraded)
		said = str_printf("%c%s", told ? TOLD_LAST : TOLD_ONCE, told || same ? now : before + 1);
	if (!str_equal(text ? text : "", said ? said : ""))
		note_put(ctx, NOTE_SAID, said ? said : "");
	else if (str_equal(text, "") && note_age_ms(ctx, NOTE_SAID) >= OVER_MS)
		degraded_result_delete(ctx);
	publish_problem(ctx, degraded && same && note_is_older(ctx, NOTE_SAID, LASTING_MS) ? verdict.reason : nullptr, false);
	pending_tend(ctx, promoted, told);
	return told ? verdict : well;
}

void tell_stopped(struct context *ctx)
{
	publish_problem(ctx, nullptr, true);
	pending_delete(ctx, NOTE_DEGRADED_PRIMARY);
	pending_delete(ctx, NOTE_DEGRADED_REPLICA);
}

void tell_anew(struct context *ctx)
{
	published_forget(ctx);
	publish_problem(ctx, nullptr, true);
	note_remove(ctx, NOTE_SAID);
}
