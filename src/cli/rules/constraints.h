/* constraints.h - the rules for the constraints of a database and its virtual IP. Pure. */
#pragma once

#include "query.h"

/* Returns the id of the virtual IP that goes with the primary, or should. Returns NULL if there is none, or if the constraints use
 * resource sets, which are not read here. The caller frees. */
char *rule_address_find(struct rule_check *check);
char *why_not_address_colocated(struct rule_check *check);
char *why_not_restart_finished(struct rule_check *check);
char *why_not_force_finished(struct rule_check *check);
char *why_not_free_to_move(struct rule_check *check);

/* The prefix of the id of the constraint that exists until `systole force-quorum` has ended. The resource's name follows. */
#define FORCE_ID "systole-force-quorum-"
#define FORCE_LOST ".lost-"	 /* in the id of its expression for a lost node */
#define FORCE_ALLOWED ".allowed" /* in that for the node that may be promoted */

/* Returns the lost nodes of a `systole force-quorum` that has not ended, each followed by a blank; NULL: there is none. The caller frees. */
char *force_unfinished(const struct overview *overview, const struct database *database);
