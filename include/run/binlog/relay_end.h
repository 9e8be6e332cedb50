/* relay_end.h - the incomplete transaction with which a crash leaves a relay log. An applier that reads it stops with an error, and its
 * parallel threads drop the whole transactions before it. Without a primary to fetch them from, the node could never be promoted. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* Truncates the last file of the relay log before that transaction, if there is one. The server must be down. */
[[nodiscard]] int relay_end_cut(struct context *ctx, struct error *err);
/* Does the same for a relay log that MySQL has encrypted, which only the running server can read. Receiver and applier must be stopped.
 * Of a large file each call reads on. */
[[nodiscard]] int relay_end_cut_sealed(struct context *ctx, struct error *err);
