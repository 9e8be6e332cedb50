/* witness.h - gives a running pair a witness, or replaces its witness, for `systole setup --witness` and `systole add`. */
#pragma once

#include "cli/nodes/membership.h"

/* Returns whether the node is a witness, or an interrupted command has begun to make it one. */
bool witness_is_meant(const struct job *job, const char *node);
/* Makes the machine of a change that has begun the pair's witness. */
int witness_add(struct job *job, struct membership_change *change);
/* Lifts the ban that `systole setup --adopt` has put on the witness, and waits until that votes. Does nothing without a witness. */
int witness_admit(struct job *job);
/* Runs `systole setup --witness` on a cluster that has a database. */
int witness_command(struct job *job);
