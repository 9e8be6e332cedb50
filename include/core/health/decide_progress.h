/* decide_progress.h - judges by the result whether writes end and a replica catches up, whatever the cause. It only reports: no score
 * and no role depends on it. Pure. */
#ifndef SYSTOLE_CORE_HEALTH_DECIDE_PROGRESS_H
#define SYSTOLE_CORE_HEALTH_DECIDE_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "core/health/sessions.h"

/* So long without progress is a stall. With the monitors' intervals, it is reported within ten seconds. */
#define STALL_MS 4500
#define CONNECTIONS_FAIL "connections through the virtual IP" /* begins the message of a failed probe */

/* Tells whether writes stand in a queue, although others commit: a heartbeat, or another application. */
bool writes_are_queued(const struct pending *pending, uint64_t commits, uint64_t ms);
/* Tells whether pending writes of which none commits are more than slow statements. idle: the server does next to nothing. */
bool writes_are_blocked(const struct facts *facts, const struct pending *pending, bool idle);
/* Returns the message for writes that have been queued or blocked for so long. head: of sessions_head(). */
struct verdict decide_stalled_writes(const struct facts *facts, const struct pending *pending, uint64_t ms, const char *head);

/* What a replica lacks of a position that the primary once had. */
struct distance {
	uint64_t missing;
	uint64_t still_ms; /* since that last became less, or some of it arrived while the appliers did not stand */
};

/* Returns the message for a replica that does not catch up, with the milliseconds as its number. STEP_NONE: it does, or is at work on
 * one long transaction. */
struct verdict decide_distance(const struct facts *facts, const struct distance *distance);

/* Returns what to say of a stall: the monitor's message if that names a cause, and otherwise the stall's own. */
struct verdict stall_explained(const struct verdict *monitored, const struct verdict *stall);

#endif
