/* adopt.h - `systole adopt`: a database that runs comes under Systole, with one short pause of its writes. */
#ifndef SYSTOLE_CLI_ADOPT_ADOPT_H
#define SYSTOLE_CLI_ADOPT_ADOPT_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int adopt_command(const struct request *request, struct overview *overview);

#endif
