/* give_up.h - a primary that took writes alone is destroyed. One change of the cluster property gives those up: it is there or not, whatever becomes of
 * this command, and every node that waits for that primary reads it (property_keep, run/cluster/publish.c). Then they elect by the usual rules. */
#ifndef SYSTOLE_CLI_COMMANDS_GIVE_UP_H
#define SYSTOLE_CLI_COMMANDS_GIVE_UP_H

#include <stdbool.h>

#include "cli/view/overview.h"

/* yes: it was said on the command line. Returns an exit status. */
int give_up(const struct overview *overview, struct database *database, const char *name, bool yes);

#endif
