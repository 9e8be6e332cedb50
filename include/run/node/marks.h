/* marks.h - the table systole.mark, as the place where data carries its identity: in the newest row of epoch 0. */
#pragma once

#include "base/error.h"
#include "core/facts/identity.h"
#include "io/sql.h"
#include "run/node/context.h"

/* Reads the identity of a server's data; all 0 where it has no marks. Data of a released version has no such row, and the hash of its
 * oldest mark stands for the database: every node and every backup gives the same. */
[[nodiscard]] int marks_identity_read(struct context *ctx, struct sql *sql, struct identity *ret, struct error *err);
/* Writes the database and the cluster of this identity into the data of ctx->sql. */
[[nodiscard]] int marks_identity_write(struct context *ctx, const struct identity *identity, struct error *err);
/* Creates the table on ctx->sql where it is missing. Data without an identity gets this one, or a random one for NULL. */
[[nodiscard]] int marks_create(struct context *ctx, const struct identity *identity, struct error *err);
/* Gives a random number for an identity. */
[[nodiscard]] int marks_number_make(uint64_t *ret, struct error *err);
/* Compares this server's epoch markers with those of the primary at `sql`. It fails when one of them does not answer. A table that is missing
 * or locked shows no difference, because its commit may wait for this very node: later monitors compare again. */
[[nodiscard]] int marks_compare(struct context *ctx, struct sql *sql, struct peer_facts *primary, struct facts *facts, struct error *err);
/* Tells whether the epoch markers of any server contradict the primary's, or may do so because one of the two does not answer. */
bool marks_differ(struct context *ctx, struct sql *one, struct sql *primary);
