/* lost.h - finds out that `systole force-quorum` has declared this node lost. Corosync no longer connects the two sides, so it asks the
 * servers of the nodes that this one misses. A node that gets no answer goes on as before. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Tells whether this node has found that it was declared lost. */
bool lost_is_known(const struct context *ctx);
/* Fails if this node is known to be declared lost, or the file that would say so cannot be read. It asks no node. */
[[nodiscard]] int lost_check(const struct context *ctx, struct error *err);
/* Asks the missing nodes, stores the answer, and fails as lost_check() does. */
[[nodiscard]] int lost_ask(struct context *ctx, struct error *err);
/* Does the same before Pacemaker runs. It asks silent nodes again, until end_ms at most, because a network may come up late. */
[[nodiscard]] int lost_ask_at_boot(struct context *ctx, uint64_t end_ms, struct error *err);
/* Has a detached process ask the nodes that are not among the peers of `present`, and store the answer. It needs no Pacemaker.
 * *child is as for proc_later_again(). */
void lost_watch(struct context *ctx, const struct facts *present, pid_t *child);
/* Fails if this node is known to be lost. Where no guard runs, a primary that lacks a replica has the other nodes asked now and then. */
[[nodiscard]] int lost_tend(struct context *ctx, const struct facts *facts, struct error *err);
