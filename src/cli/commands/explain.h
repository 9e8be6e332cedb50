/* explain.h - a decision that was made, or would be made now, in words. */
#ifndef SYSTOLE_CLI_COMMANDS_EXPLAIN_H
#define SYSTOLE_CLI_COMMANDS_EXPLAIN_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int explain_command(const struct request *request, struct overview *overview);

#endif
