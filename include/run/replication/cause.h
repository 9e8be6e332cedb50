/* cause.h - names the event, table or statement by which a replica has diverged. It changes nothing. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Returns the cause in words that are the same each time, without positions or values. NULL: the node has no errant transactions, and its
 * applier no error. held: by the primary. The caller frees. */
char *cause_of_divergence(struct context *ctx, const struct facts *facts, bool errant, const struct gtid_set *held);
/* Returns the cause of a rebuild for which cause_of_divergence() has none. */
const char *cause_without_divergence(const struct facts *facts, bool foreign);
