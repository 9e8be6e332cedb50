/* adopt.h - `systole adopt`: a database that runs comes under Systole, with one short pause of its writes. */
#ifndef SYSTOLE_CLI_ADOPT_ADOPT_H
#define SYSTOLE_CLI_ADOPT_ADOPT_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int adopt_command(const struct request *request, struct overview *overview);
/* Returns whether the request is a dry run for a named old primary, on a machine where setup has not run. */
bool adopt_is_preview(const struct request *request);
/* Lists the obstacles on the old primary without a cluster. Returns an exit status. */
int adopt_preview(const struct request *request);

#endif
