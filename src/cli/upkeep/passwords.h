/* passwords.h - new ones for Systole's accounts. Every node knows both the old and the new ones before any server is told, and until all have
 * applied that: so the command may end, or the primary die, at any moment. */
#ifndef SYSTOLE_CLI_UPKEEP_PASSWORDS_H
#define SYSTOLE_CLI_UPKEEP_PASSWORDS_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int passwords(const struct request *request, struct overview *overview);

#endif
