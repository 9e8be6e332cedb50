/* servers.h - asks the nodes' servers how they are. It only reads, and draws no conclusion. */
#pragma once

#include "cli/view/overview.h"
#include "run/node/context.h"

/* Asks each node's server, and in an adoption the old primary, and stores the answers and GTID positions in the database. A node
 * without Pacemaker is asked only if maintenance may have left its server running. */
void servers_ask(struct database *database);
/* Connects to a node's server with the replication account, and sets ctx->dialect. Returns NULL on failure or after ctx->answer_ms. */
struct sql *server_open(struct context *ctx, const struct node_view *node);
