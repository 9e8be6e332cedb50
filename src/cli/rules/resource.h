/* resource.h - the rules for a database's resource: its clone, meta attributes and operations. Pure. */
#pragma once

#include "query.h"

/* Returns the rule's meta attribute if it is wrong, else NULL. Like Pacemaker, it reads the clone and defaults, not the primitive. */
char *why_not_right_meta(struct rule_check *check);
char *why_not_primary_monitored(struct rule_check *check);
char *why_not_replicas_monitored(struct rule_check *check);
/* Returns the operations whose timeout is less than half of what the metadata advise, or NULL. Half is enough for many sites. */
char *why_not_long_timeouts(struct rule_check *check);
/* Returns the settings if a finite migration-threshold without failure-timeout keeps a node out until a cleanup, else NULL. */
char *why_not_failures_expiring(struct rule_check *check);
char *why_not_sole_supervisor(struct rule_check *check);
