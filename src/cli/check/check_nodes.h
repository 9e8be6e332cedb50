/* check_nodes.h - `systole check --ssh` and `systole check --options`. Neither changes anything, and each returns an exit status. */
#pragma once

#include "cli/job/request.h"

#define CHECKED_FROM_HERE "Connections were tested from this node only."

/* Runs `systole check` on every node, and prints each finding once, under the nodes that have it; with --json, each node's output. */
int nodes_check(const struct request *request);
/* Checks that this node's server would accept its option files, with the parameters of --set. */
int option_files_check(const struct request *request);
