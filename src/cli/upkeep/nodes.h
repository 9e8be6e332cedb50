/* nodes.h - `systole add` and `systole remove`: one node at a time, while all others are in sync, and not done before the primary has
 * recorded who votes now. pcs changes the cluster; no data is deleted here. */
#ifndef SYSTOLE_CLI_UPKEEP_NODES_H
#define SYSTOLE_CLI_UPKEEP_NODES_H

#include "cli/job/job.h"

int add_command(struct job *job);
int remove_command(struct job *job);

#endif
