/* constraints.h - the rules for the constraints of a database and its virtual IP. Pure. */
#ifndef SYSTOLE_CLI_RULES_CONSTRAINTS_H
#define SYSTOLE_CLI_RULES_CONSTRAINTS_H

#include "query.h"

/* Returns the id of the virtual IP that goes with the primary, or should. Returns NULL if there is none, or if the constraints use
 * resource sets, which are not read here. The caller frees. */
char *rule_address_find(struct rule_check *check);
char *why_not_address_colocated(struct rule_check *check);
char *why_not_start_ordered(struct rule_check *check);
char *why_not_stop_ordered(struct rule_check *check);
char *why_not_restart_finished(struct rule_check *check);
char *why_not_force_finished(struct rule_check *check);
char *why_not_free_to_move(struct rule_check *check);

#endif
