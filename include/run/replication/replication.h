/* replication.h - from whom the local server replicates, and what its threads do. It never decides either. */
#ifndef SYSTOLE_RUN_REPLICATION_REPLICATION_H
#define SYSTOLE_RUN_REPLICATION_REPLICATION_H

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* From that node, or the other site; also of a server that replicates from another one. */
int replication_follow(struct context *ctx, const struct facts *facts, const char *node, struct error *err);
/* From nobody any more: what a promotion does with it, while the others attach. */
int replication_forget(struct context *ctx, const struct facts *facts, struct error *err);
int replication_stop_receiver(struct context *ctx, const struct facts *facts, struct error *err);
/* So that all that was received is applied, also what a restarted MariaDB no longer knows of. */
int replication_start_applier(struct context *ctx, const struct facts *facts, struct error *err);
/* Whether it acknowledges what it receives, as its place in the cluster wants it. */
int replication_acknowledge(struct context *ctx, const struct facts *facts, struct error *err);

#endif
