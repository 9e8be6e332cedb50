/* decide_switchover.h - before a planned switchover, on the node that is to take over: nothing has been touched yet, and the primary goes on if it is refused. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* pre-demote of a planned switchover, on the node that takes over: any other code than OCF_SUCCESS refuses it. STEP_LOOK: it catches up, look
 * at everything anew. STEP_WAIT: look at this server again, and not at the primary, within this time. */
#define SWITCHOVER_BEHIND_MS 2000
#define SWITCHOVER_LOOK (LOOK_SERVER | LOOK_PEERS | LOOK_PRIMARY | LOOK_OBSTACLE | LOOK_LOCK)
struct verdict decide_switchover(const struct config *config, const struct facts *facts);
/* Returns the value of ATTRIBUTE_CHOSEN, which holds only while the primary has this epoch. The caller frees. */
char *switchover_choice(const char *target, uint64_t epoch);
/* Returns why the target of a switchover leaves the role to the others after its election, or NULL. */
const char *why_target_gives_back(const struct config *config, const struct facts *facts);
