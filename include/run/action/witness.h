/* witness.h - the actions on a witness, a node of the cluster without a database server. */
#pragma once

#include "core/facts/verdict.h"
#include "run/node/context.h"

/* Finds out whether this node is a witness, and sets ctx->witness and ctx->witness_marked. A node with a server or with data is none,
 * whatever its attribute says. */
void witness_identify(struct context *ctx, const char *action);
struct verdict witness_action(struct context *ctx, const char *action);
/* Explains the failed start of a node that has the attribute and data. */
struct verdict witness_start_refused(const struct context *ctx, struct verdict failure);
