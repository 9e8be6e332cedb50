/* constraints.h - the rules for the constraints of a database and its virtual IP. Pure. */
#ifndef SYSTOLE_CLI_RULES_CONSTRAINTS_H
#define SYSTOLE_CLI_RULES_CONSTRAINTS_H

#include "cli/rules/query.h"

/* Sets of resources say the same in other words, which are not read here. */
char *rule_address_find(struct rule_check *check);
char *why_not_address_colocated(struct rule_check *check);
char *why_not_start_ordered(struct rule_check *check);
char *why_not_stop_ordered(struct rule_check *check);
char *why_not_restart_finished(struct rule_check *check);
char *why_not_free_to_move(struct rule_check *check);

#endif
