/* cluster.h - the rules for Pacemaker's properties and Corosync's quorum. Pure. */
#pragma once

#include "query.h"

char *why_not_right_property(struct rule_check *check);
/* Returns "not set" if the rule's cluster property has no value, else NULL. Any value that an administrator has chosen passes. */
char *why_not_set_property(struct rule_check *check);
/* Tells whether corosync.conf has two nodes and no quorum device. */
bool cluster_is_lone_pair(const struct rule_check *check);
bool fencing_is_off(struct rule_check *check);
/* Finds two_node where there is no such pair, or no fencing. A fenced pair that lacks it is a hazard. */
char *why_not_without_two_node(struct rule_check *check);
