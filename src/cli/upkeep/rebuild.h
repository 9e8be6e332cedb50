/* rebuild.h - `systole rebuild`: has a replica's data replaced by a copy. The node's agent is asked by the attribute systole-NAME-fill.
 * With --force, data in which the agent finds no fault is moved aside, so that it provisions an empty node. */
#ifndef SYSTOLE_CLI_UPKEEP_REBUILD_H
#define SYSTOLE_CLI_UPKEEP_REBUILD_H

#include "cli/job/job.h"

int rebuild_command(struct job *job);

#endif
