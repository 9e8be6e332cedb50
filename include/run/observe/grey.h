/* grey.h - from monitor to monitor: whether clients that wait for their writes get on, or a replica's appliers.
 * Nothing is asked for, and nothing kept, while nobody waits. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "io/sql.h"
#include "run/node/context.h"

/* On a primary. rows: of STATEMENT_WATCH; a server that does not answer that in time, or has no room for the answer, is looked at as well. */
void grey_observe(struct context *ctx, enum sql_outcome outcome, const struct sql_rows *rows, struct facts *facts);
void appliers_observe(struct context *ctx, struct facts *facts);    /* the same for a replica that has something to apply */
bool appliers_hang(const struct context *ctx, struct facts *facts); /* of one that answers all but how far its replication is */
/* Tells whether a candidate's server has applied nothing and done no work for 20 s, by the calls so far. Fills in grey.statement. */
bool appliers_are_wedged(struct context *ctx, struct facts *facts);
/* Ends the sessions that have, or may have, the lock for which all writes wait. */
[[nodiscard]] int lockers_cut(struct context *ctx, const struct facts *facts, const char *reason, struct error *err);
/* STEP_UNTANGLE. What they have not committed is applied again. */
[[nodiscard]] int appliers_untangle(struct context *ctx, struct error *err);
