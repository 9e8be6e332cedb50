/* passwords.h - `systole passwords`: new ones for Systole's accounts. Every node knows both the old and the new ones before any server is told,
 * and until all have applied that, so the command may end, or the primary die, at any moment. */
#ifndef SYSTOLE_CLI_UPKEEP_PASSWORDS_H
#define SYSTOLE_CLI_UPKEEP_PASSWORDS_H

#include "cli/job/job.h"

int passwords_command(struct job *job);

#endif
