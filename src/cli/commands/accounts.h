/* accounts.h - `systole accounts`: makes the accounts of the credentials file as the first promotion has made them. */
#ifndef SYSTOLE_CLI_COMMANDS_ACCOUNTS_H
#define SYSTOLE_CLI_COMMANDS_ACCOUNTS_H

#include "cli/job/job.h"

int accounts_command(struct job *job);

#endif
