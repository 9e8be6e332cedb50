/* lost.h - finds out that `systole force-quorum` has declared this node lost. Corosync no longer connects the two sides, so it asks the
 * servers of the nodes that this one misses. A node that gets no answer goes on as before. */
#ifndef SYSTOLE_RUN_CLUSTER_LOST_H
#define SYSTOLE_RUN_CLUSTER_LOST_H

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Fails if this node is known to be declared lost. It only reads a file. */
int lost_check(const struct context *ctx, struct error *err);
/* Asks the missing nodes, stores the answer, and fails as lost_check() does. */
int lost_ask(struct context *ctx, struct error *err);
/* Does the same before Pacemaker runs. It asks silent nodes again, until end_ms at most, because a network may come up late. */
int lost_ask_at_boot(struct context *ctx, uint64_t end_ms, struct error *err);
/* Has a detached process call lost_ask() now and then, while this node is a primary that lacks a replica. Fails as lost_check()
 * does for such a primary. */
int lost_tend(struct context *ctx, const struct facts *facts, struct error *err);

#endif
