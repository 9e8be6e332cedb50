/* nodes.h - `systole add` and `systole remove`: one node at a time, while all others are in sync, and not done before the primary has
 * recorded who votes now. pcs changes the cluster; no data are deleted here. */
#ifndef SYSTOLE_CLI_UPKEEP_NODES_H
#define SYSTOLE_CLI_UPKEEP_NODES_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int add_command(const struct request *request, struct overview *overview);
int remove_command(const struct request *request, struct overview *overview);

#endif
