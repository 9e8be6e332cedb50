/* replication.h - from whom the local server replicates, and what its threads do. It never decides either. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* From that node, or the other site; also of a server that replicates from another one. */
[[nodiscard]] int replication_follow(struct context *ctx, const struct facts *facts, const char *node, struct error *err);
/* From nobody any more: what a promotion does with it, while the others attach. */
[[nodiscard]] int replication_forget(struct context *ctx, const struct facts *facts, struct error *err);
[[nodiscard]] int replication_stop_receiver(struct context *ctx, const struct facts *facts, struct error *err);
/* So that all that was received is applied, also what a restarted MariaDB no longer knows of. */
[[nodiscard]] int replication_start_applier(struct context *ctx, const struct facts *facts, struct error *err);
/* Whether it acknowledges what it receives, as its place in the cluster wants it. */
[[nodiscard]] int replication_acknowledge(struct context *ctx, const struct facts *facts, struct error *err);
/* Begins a new binary log before a switchover to this node, while a failure costs clients nothing. */
[[nodiscard]] int replication_prepare_target(struct context *ctx, struct error *err);
/* Tells whether that was done for the promotion that is under way. The old primary is well then, and can go on instead. */
bool replication_is_target(const struct context *ctx);
