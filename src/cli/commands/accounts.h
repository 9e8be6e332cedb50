/* accounts.h - puts the accounts of the credentials file right, as the first promotion has made them. */
#ifndef SYSTOLE_CLI_COMMANDS_ACCOUNTS_H
#define SYSTOLE_CLI_COMMANDS_ACCOUNTS_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int accounts(const struct request *request, struct overview *overview);

#endif
