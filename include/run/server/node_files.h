/* node_files.h - what a node's data directory has that is the node's own, and no part of the data: certificates and keys, and values of SET PERSIST. A copy
 * replaces the data, and these come back from what was set aside. */
#pragma once

#include "run/node/context.h"

/* Into a data directory that was just made, or copied, before its first server: what is this node's own, from what was set aside. */
void own_files_return(const struct context *ctx);
