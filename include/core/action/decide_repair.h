/* decide_repair.h - what a monitor does to a replica that is not as it should be. It is never asked for a probe, or for an unmanaged
 * resource. It does not judge the node: see standing.h. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "core/replica/standing.h"

/* Returns the next step for a replica whose server answers, or what must be looked at first. STEP_DONE: a repair is needed and cannot be
 * made now, and the reason says why. STEP_NONE: there is nothing to repair. */
struct verdict decide_repair(const struct config *config, const struct facts *facts, const struct standing *standing);
