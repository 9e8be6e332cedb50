/* decide_guard.h - when a node of a cluster without fencing takes itself out. Pure. */
#ifndef SYSTOLE_CORE_HEALTH_DECIDE_GUARD_H
#define SYSTOLE_CORE_HEALTH_DECIDE_GUARD_H

#include <stdbool.h>
#include <stdint.h>

#include "core/facts/facts.h"

struct guard_facts {
	enum tri managed; /* as the CIB has said last */
	enum tri quorum;
	bool corosync_hangs; /* it has not answered for as long as the others take to give a node up */
	uint64_t unsure_ms;  /* for so long it has answered, and not said whether there is quorum */
	bool pacemaker_gone; /* the controller that was there has ended */
	uint64_t frozen_ms;  /* for so long the controller has neither answered nor worked */
	bool superseded;     /* rule 10 */
};

struct guard_verdict {
	const char *why;     /* it is no primary, and has no address of one; NULL: all stays */
	bool ends_pacemaker; /* the others would wait for it for ever */
};

struct guard_verdict decide_guard(const struct guard_facts *facts);

#endif
