/* rebuild.h - asks a node to have itself filled again, as an administrator may by its attribute systole-NAME-fill, and says how that goes. */
#ifndef SYSTOLE_CLI_COMMANDS_REBUILD_H
#define SYSTOLE_CLI_COMMANDS_REBUILD_H

#include <stdbool.h>

#include "cli/view/overview.h"

/* yes: it was said on the command line. Returns an exit status. */
int rebuild(const struct overview *overview, struct database *database, const char *name, bool yes);

#endif
