/* gather.h - asks Pacemaker, the nodes and their servers for an overview. Changes nothing. */
#ifndef SYSTOLE_CLI_QUERY_GATHER_H
#define SYSTOLE_CLI_QUERY_GATHER_H

#include <stdint.h>

#include "base/error.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

/* only: the database to look at, or NULL for all. Each part has its own deadline: what did not answer in time is missing. */
int overview_gather(const char *only, struct overview *ret, struct error *err);
/* The same database once more. NULL: it cannot be asked now. The caller clears the overview in any case. */
struct database *database_gather_again(const struct database *database, struct overview *ret);
/* How far behind the primary the replicas are, in peer_facts.position of each node. */
void positions_gather(struct database *database);
/* A connection to the node's server, whose dialect the context has then; NULL: it does not answer within ctx->answer_ms. */
struct sql *server_open(struct context *ctx, const struct node_view *node);
/* The environment of an action of the clone on this node. The caller clears. */
char **environment_make(const struct database *database);
void environment_clear(char **env);
/* A program of Pacemaker's. ret_output: may be NULL. */
int pacemaker_run(char *const *argv, uint64_t limit_ms, char **ret_output, struct error *err);

#endif
