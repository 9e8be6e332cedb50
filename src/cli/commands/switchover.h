/* switchover.h - moves the role of the primary, waits for the end, and leaves no constraint behind. */
#ifndef SYSTOLE_CLI_COMMANDS_SWITCHOVER_H
#define SYSTOLE_CLI_COMMANDS_SWITCHOVER_H

#include "cli/view/overview.h"

/* to: a node, or NULL for the best one. Prints what comes of it; returns an exit status. */
int switchover(struct database *database, const char *to);

#endif
