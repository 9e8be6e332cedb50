/* decide_guard.h - when the guard takes its own node out of service, in a cluster without fencing. Pure. */
#ifndef SYSTOLE_CORE_HEALTH_DECIDE_GUARD_H
#define SYSTOLE_CORE_HEALTH_DECIDE_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "core/facts/facts.h"

struct guard_facts {
	enum tri managed; /* Pacemaker manages the resource, by the CIB that was last read */
	enum tri quorum;
	bool corosync_hangs; /* Corosync has not answered for as long as other nodes take to give a node up */
	uint64_t unsure_ms;  /* for how long Corosync has not said whether there is quorum */
	bool pacemaker_gone; /* Pacemaker's controller was running, and has ended */
	uint64_t frozen_ms;  /* for how long the controller has neither answered nor used the processor */
	bool superseded;     /* other nodes have promised a later epoch than this primary's (rule 10) */
};

struct guard_verdict {
	const char *why;     /* why the node must give up the primary's role and virtual IP; NULL: it need not */
	bool ends_pacemaker; /* kill Pacemaker, or the other nodes would wait for it for ever */
};

/* Decides whether the node must stop being the primary, and whether its Pacemaker must be killed. */
struct guard_verdict decide_guard(const struct guard_facts *facts);

#endif
