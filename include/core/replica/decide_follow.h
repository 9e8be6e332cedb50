/* decide_follow.h - how a replica comes to follow the primary, or why it must not. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* A replica follows the primary: after a start, a promotion elsewhere, a lost connection. */
struct verdict decide_follow(const struct config *config, const struct facts *facts);
/* Tells whether both replication threads run, for the source that this replica should have as far as the facts show. */
bool facts_follows_now(const struct config *config, const struct facts *facts);
/* Tells whether this monitor compares the replica with its primary. */
bool facts_comparison_is_due(const struct facts *facts);
/* After a monitor: nothing is wrong with this replica, and it has what its source has. */
bool facts_in_sync(const struct facts *facts, const struct verdict *verdict);
/* An operator may ask for this node to be filled again, and would be heard: only then it is looked whether he does. */
bool facts_fill_possible(const struct config *config, const struct facts *facts);
/* After a monitor: an operator has asked for this node to be filled again, and nothing is wrong with what it holds. His word must not hold for
 * another day, on which it may be. */
bool facts_fill_needless(const struct facts *facts, const struct verdict *verdict);
/* A replica that follows the primary: whether somebody has written to it all the same. STEP_NONE: no, or that cannot be told now. */
struct verdict decide_errant(const struct config *config, const struct facts *facts);
