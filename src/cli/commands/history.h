/* history.h - the changes of the primary, from whichever server answers. */
#ifndef SYSTOLE_CLI_COMMANDS_HISTORY_H
#define SYSTOLE_CLI_COMMANDS_HISTORY_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int history(const struct request *request, struct overview *overview);
/* What the last change of the primary cost, if that was one to this node; NULL: it was not, or that is not known yet. The caller frees. */
char *history_pause(const struct database *database, const char *to);

#endif
