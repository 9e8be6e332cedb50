/* fencing.h - the rules for fencing, and for a cluster without it. Pure. */
#pragma once

#include "query.h"

/* Returns the other resources that could run twice because fencing is off, or NULL. Plain clones run on all nodes anyway, and a doubled
 * address harms no data. */
char *why_not_others_fenced(struct rule_check *check);
char *why_not_frozen_without_quorum(struct rule_check *check);
char *why_not_devices_working(struct rule_check *check);
char *why_not_fencing_delayed(struct rule_check *check);
