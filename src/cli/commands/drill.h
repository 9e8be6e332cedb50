/* drill.h - a failover on purpose, measured as a client feels it. */
#ifndef SYSTOLE_CLI_COMMANDS_DRILL_H
#define SYSTOLE_CLI_COMMANDS_DRILL_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int drill_command(const struct request *request, struct overview *overview);

#endif
