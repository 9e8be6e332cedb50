/* timing.h - how soon a silent node is given up: the values of `systole setup --timing`. Pure. */
#pragma once

#include <stdint.h>

struct timing {
	const char *name;
	uint64_t token_ms;
};
enum {
	TIMING_DEFAULT,
	TIMING_FAST,
	TIMING_PATIENT,
	TIMINGS
};
extern const struct timing timings[TIMINGS];

/* Without it Pacemaker's controller finds its own writes to the CIB unconfirmed when a node has left, and sleeps for a second, or two.
 * Corosync takes no message while it forms the new membership, and Pacemaker sends those again after 210 ms: the delay must be longer. */
#define TRANSITION_DELAY "250ms"

/* The options of Corosync's section totem. The caller frees, here and below. */
char *timing_totem(const struct timing *timing);
/* What gives them to a cluster that runs. */
char *timing_totem_command(const struct timing *timing, bool pcs);
#define TIMING_DELAY_COMMAND "crm_attribute --name transition-delay --update " TRANSITION_DELAY
