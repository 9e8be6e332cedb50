/* status.h - the commands that only show: status, why, may-stop. Each returns an exit status. */
#ifndef SYSTOLE_CLI_COMMANDS_STATUS_H
#define SYSTOLE_CLI_COMMANDS_STATUS_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int status(const struct request *request, struct overview *overview);
int why(const struct request *request, struct overview *overview);
int may_stop(const struct request *request, struct overview *overview);

#endif
