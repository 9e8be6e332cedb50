/* setup.h - `systole setup`: asks for what only the administrator knows, and prints the commands that configure the cluster, or runs them.
 * What is there already stays as it is. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_H
#define SYSTOLE_CLI_SETUP_SETUP_H

#include "cli/job/job.h"

int setup_command(struct job *job);

#endif
