/* applier.h - starts, watches and stops the scratch server's applier. */
#pragma once

#include "run/node/context.h"
#include "run/restore/relay_files.h"

/* Tells the server that it has exactly this position. Its applier must be stopped. */
[[nodiscard]] int applier_position_set(struct context *session, const struct gtid_set *position, struct error *err);
/* Starts the applier on these files of the relay log. `has_lanes`: they have joined transactions. */
[[nodiscard]] int applier_start(struct context *session, struct relay_span files, bool has_lanes, struct error *err);
/* Adds what the server has executed to `position`. */
[[nodiscard]] int applier_position_add(struct context *session, struct gtid_set *position, struct error *err);
/* Fails if the applier has stopped. If its error names a transaction, *ret_failed is that, which the caller frees. */
[[nodiscard]] int applier_check(struct context *session, struct gtid_set **ret_failed, struct error *err);
bool applier_is_idle(struct context *session);
/* Stops the applier, and has the server delete its relay log. That drops replicated temporary tables. */
[[nodiscard]] int applier_stop(struct context *session, struct error *err);
/* Has the server write out what it has applied, so that it survives a kill. */
[[nodiscard]] int applier_flush(struct context *session, struct error *err);
