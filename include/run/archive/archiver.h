/* archiver.h - the archiver, a detached process on each node that archives the binary logs. The primary's archiver does the work; a
 * replica's supplies what the primary has purged or never had. Only a stop waits for an archiver, and briefly, so it may hang as long
 * as the storage does. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Starts, replaces or ends this node's archiver, as the parameters and the node's role require. `primary` says that the running server
 * is the writable primary. A start closes the connections to the server and the cluster, and its failure is only logged. */
void archiver_tend(struct context *ctx, const struct facts *facts, bool primary);
/* Replaces the archiver of a primary that was just demoted by one that runs a last round, and closes the context's connections. It does
 * not wait. It does nothing unless demoted_may_archive(), and a monitor has seen this server process as the primary. */
void archiver_finish(struct context *ctx, const struct facts *facts);
/* Waits up to 5 s for the last round of archiver_finish(), which needs the server, and adds the time waited to ctx->patience_ms. It does
 * not wait if a promotion is to follow. */
void archiver_await(struct context *ctx);
/* Tells the archiver to exit, by removing its marker file. It does not wait. */
void archiver_end(const struct context *ctx);
