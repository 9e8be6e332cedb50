/* standing_message.h - the sentence with which a replica's monitor ends. It is for people: no right of the node depends on it. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "core/replica/standing.h"

/* Returns the gravest thing that is wrong with a replica whose server answers, as a degraded result, or else success. The step is always
 * STEP_DONE. is_unmanaged: an administrator keeps the agent from repairing it. */
struct verdict standing_message(const struct config *config, const struct facts *facts, const struct standing *standing, bool is_unmanaged);
