/* fencing.h - the rules for fencing, and for a cluster without it. Pure. */
#ifndef SYSTOLE_CLI_RULES_FENCING_H
#define SYSTOLE_CLI_RULES_FENCING_H

#include "cli/rules/query.h"

/* Of an only instance nobody takes over. */
char *why_not_pair_fenced(struct rule_check *check);
/* A clone runs on all nodes anyway. Two nodes that answer for an address do no harm to any data. */
char *why_not_others_fenced(struct rule_check *check);
char *why_not_failed_stop_ignored(struct rule_check *check);
char *why_not_address_reannounced(struct rule_check *check);
char *why_not_all_nodes_fenced(struct rule_check *check);
char *why_not_devices_working(struct rule_check *check);
char *why_not_fencing_delayed(struct rule_check *check);

#endif
