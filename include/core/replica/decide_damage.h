/* decide_damage.h - what becomes of a node that has a damaged page. Pure.
 *
 * A replica is rebuilt. A primary hands over to a replica that is whole, and is a replica then. Without such a node, nothing is done. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

#define CAUSE_DAMAGE "a page was damaged" /* of a rebuild */

/* Tells whether this node is a damaged primary that lowers its score, so that Pacemaker does a switchover. */
bool damage_hands_over(const struct facts *facts);
/* Tells whether this node is damaged and serves on, because no whole node could take its place: it is the primary, or the primary is
 * damaged too and has no successor. */
bool damage_is_borne(const struct facts *facts);
/* Tells whether this node should check its pages at full speed, because a damaged primary waits for a replica that has done so. */
bool damage_awaits_check(const struct facts *facts);
/* Tells whether a damaged replica must not be rebuilt unasked: commits would wait meanwhile, or its rows differ from the primary's. */
bool damage_needs_a_person(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* Returns the step towards the rebuild of a damaged replica. STEP_NONE: it is not damaged, or its rebuild has to wait. */
struct verdict decide_damage(const struct config *config, const struct facts *facts);
/* Says that a node of any role is damaged, and what it waits for. */
struct verdict say_damaged(const struct config *config, const struct facts *facts);
