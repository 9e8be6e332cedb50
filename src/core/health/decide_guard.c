#include "core/health/decide_guard.h"

#include "core/facts/facts.h"

enum {
	UNSURE_MS = 40000, /* a change of the membership waits up to 30 s for a quorum device */
	FROZEN_MS = 20000,
	LOCAL_MS = 2000, /* sessions on the socket outlive a shorter suspension, within the bound of stale reads */
	LOCAL_FAILED_MS = 4000,
	SUSPENDED_MS = 75000, /* longer than spanning tree takes to open a port; then clients must not hang any longer */
};

const char *why_not_in_cluster(const struct guard_facts *facts)
{
	/* With fencing and another policy, Pacemaker stops the server itself, or has been told to ignore quorum. */
	if (facts->quorum == TRI_NO && (!facts->fenced || facts->freezes))
		return "this node has lost quorum";
	return !facts->fenced && (facts->corosync_hangs || facts->unsure_ms >= UNSURE_MS) ? "Corosync does not answer" : NULL;
}

/* Decides for a primary that does not know whether an election was held. */
static struct guard_verdict decide_in_doubt(const struct guard_facts *facts, const char *why)
{
	if (facts->followed || (facts->fenced && (!facts->freezes || facts->filter_failed)))
		return (struct guard_verdict){0};
	if (facts->filter_failed || facts->local_failed_ms >= LOCAL_FAILED_MS)
		return (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = why};
	struct guard_verdict verdict = {.action = facts->suspended_ms < SUSPENDED_MS ? GUARD_SUSPEND : GUARD_REFUSE, .why = why};
	/* With fencing this node is off before another is promoted. */
	if (!facts->fenced)
		verdict.local = facts->suspended_ms < LOCAL_MS ? GUARD_LOCAL_SUSPEND : GUARD_LOCAL_CLOSE;
	return verdict;
}

struct guard_verdict decide_guard(const struct guard_facts *facts)
{
	const char *outside = why_not_in_cluster(facts);
	/* In maintenance mode no node is promoted, and administrators stop the cluster's daemons on purpose. A suspension that
	 * began before goes on, because the other nodes may not know of the mode. */
	if (facts->managed == TRI_NO && !facts->suspended_ms)
		return (struct guard_verdict){0};
	if (facts->lost && facts->primary)
		return (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = "this node was declared lost"};
	if (facts->superseded && (!facts->fenced || facts->suspended_ms))
		return (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = "the other nodes have held an election"};
	bool watches_pacemaker = !facts->fenced && facts->managed != TRI_NO;
	if (watches_pacemaker && facts->pacemaker_gone)
		return (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = "Pacemaker has crashed"};
	if (watches_pacemaker && facts->quorum == TRI_YES && facts->frozen_ms >= FROZEN_MS)
		return (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = "Pacemaker is frozen", .ends_pacemaker = true};
	if (facts->primary && (outside || facts->doubted))
		return decide_in_doubt(facts, outside ? outside : "this node has only just regained quorum");
	return outside && !facts->fenced ? (struct guard_verdict){.action = GUARD_STEP_DOWN, .why = outside} : (struct guard_verdict){0};
}
