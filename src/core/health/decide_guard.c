#include "core/health/decide_guard.h"

#include "core/facts/facts.h"

enum {
	UNSURE_MS = 40000, /* a change of the membership waits up to 30 s for a quorum device */
	FROZEN_MS = 20000,
};

struct guard_verdict decide_guard(const struct guard_facts *facts)
{
	/* In maintenance mode no node is promoted, and administrators stop the cluster's daemons on purpose. */
	if (facts->managed == TRI_NO)
		return (struct guard_verdict){0};
	if (facts->superseded)
		return (struct guard_verdict){.why = "the other nodes have held an election"};
	if (facts->quorum == TRI_NO)
		return (struct guard_verdict){.why = "this node has lost quorum"};
	if (facts->corosync_hangs || facts->unsure_ms >= UNSURE_MS)
		return (struct guard_verdict){.why = "Corosync does not answer"};
	if (facts->pacemaker_gone)
		return (struct guard_verdict){.why = "Pacemaker has crashed"};
	if (facts->quorum == TRI_YES && facts->frozen_ms >= FROZEN_MS)
		return (struct guard_verdict){.why = "Pacemaker is frozen", .ends_pacemaker = true};
	return (struct guard_verdict){0};
}
