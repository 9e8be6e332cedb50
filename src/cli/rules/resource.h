/* resource.h - the rules for a database's resource: its clone, meta attributes and operations. Pure. */
#ifndef SYSTOLE_CLI_RULES_RESOURCE_H
#define SYSTOLE_CLI_RULES_RESOURCE_H

#include "cli/rules/query.h"

/* What is said of a primitive inside does not count: Pacemaker asks the clone, and then the defaults. */
char *why_not_right_meta(struct rule_check *check);
char *why_not_promotable_clone(struct rule_check *check);
/* Of the clone, or of what is in it: commands put it on either. */
char *why_not_managed(struct rule_check *check);
char *why_not_cloned(struct rule_check *check);
char *why_not_primary_monitored(struct rule_check *check);
char *why_not_replicas_monitored(struct rule_check *check);
/* Half of what the metadata say is enough for many. */
char *why_not_long_timeouts(struct rule_check *check);
/* Finite, it keeps a node out until somebody cleans up, unless failures are forgotten. */
char *why_not_failures_expiring(struct rule_check *check);
char *why_not_sole_supervisor(struct rule_check *check);

#endif
