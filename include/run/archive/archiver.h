/* archiver.h - the archiver, a detached process on each node that archives the binary logs. The primary's archiver does the work; a
 * replica's supplies what the primary has purged or never had. Nothing waits for an archiver, so it may hang as long as the storage
 * does. */
#ifndef SYSTOLE_RUN_ARCHIVE_ARCHIVER_H
#define SYSTOLE_RUN_ARCHIVE_ARCHIVER_H

#include <stdbool.h>

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Starts, replaces or ends this node's archiver, as the parameters and the node's role require. `primary` says that the running server
 * is the writable primary. */
void archiver_tend(struct context *ctx, const struct facts *facts, bool primary);
/* Tells the archiver to exit, by removing its marker file. It does not wait. */
void archiver_end(const struct context *ctx);

#endif
