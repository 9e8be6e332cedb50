/* drill.h - `systole drill`: a failover on purpose, measured as a client feels it. */
#ifndef SYSTOLE_CLI_COMMANDS_DRILL_H
#define SYSTOLE_CLI_COMMANDS_DRILL_H

#include "cli/job/job.h"

int drill_command(struct job *job);

#endif
