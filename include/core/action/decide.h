/* decide.h - from facts to the next step. Pure: the same configuration and facts always give the same verdict. An action asks again after
 * every step, with fresh facts, until the step is STEP_DONE; so a verdict never counts on what an earlier step should have done.
 * UNKNOWN is never read as permission: it gives STEP_WAIT, STEP_LOOK or a refusal. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

struct verdict decide_monitor(const struct config *config, const struct facts *facts);
struct verdict decide_start(const struct config *config, const struct facts *facts);
struct verdict decide_stop(const struct config *config, const struct facts *facts);
struct verdict decide_promote(const struct config *config, const struct facts *facts);
struct verdict decide_demote(const struct config *config, const struct facts *facts);
/* pre-demote, while the primary still takes writes: its record no longer binds the others to it, if they have everything. */
struct verdict decide_leave(const struct config *config, const struct facts *facts);
