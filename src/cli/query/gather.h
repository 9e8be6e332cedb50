/* gather.h - asks Pacemaker, the nodes and their servers for an overview. Changes nothing. */
#ifndef SYSTOLE_CLI_QUERY_GATHER_H
#define SYSTOLE_CLI_QUERY_GATHER_H

#include <stdint.h>

#include "base/error.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

/* Builds the overview of all databases from the live CIB and the nodes' private attributes. Attributes that do not arrive in time are
 * left out. Fails if Pacemaker does not answer, or if `only` is given and names no database. */
int overview_gather(const char *only, struct overview *ret, struct error *err);
/* Gathers a new overview into *ret, and returns the same database in it, or NULL if that fails. The caller clears the overview in any
 * case. */
struct database *database_gather_again(const struct database *database, struct overview *ret);
/* Asks the server of each online node for its GTID position, and stores it in the node's published.position. */
void positions_gather(struct database *database);
/* Connects to a node's server, and sets the context's dialect to that server's. Returns NULL if it cannot log in within
 * ctx->answer_ms. */
struct sql *server_open(struct context *ctx, const struct node_view *node);

#endif
