/* restart.h - all servers, one at a time. What it leaves when it is interrupted is in the CIB: a constraint that keeps one replica down, and
 * parameters of single nodes. */
#ifndef SYSTOLE_CLI_UPKEEP_RESTART_H
#define SYSTOLE_CLI_UPKEEP_RESTART_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int restart_command(const struct request *request, struct overview *overview);

#endif
