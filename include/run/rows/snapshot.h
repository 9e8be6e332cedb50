/* snapshot.h - the donor's side of a dump: one consistent snapshot, its position, and the tables whose rows are read in it. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/rows/loader.h"
#include "run/rows/row_copy.h"

struct snapshot {
	struct context *ctx;
	struct sql *donor;
	char *position;		 /* the GTIDs that the snapshot contains */
	struct sql_rows tables;	 /* of STATEMENT_DUMP_TABLES */
	struct row_copy *copies; /* one for each table; opened before the snapshot for tables without transactions, else in its turn */
};

/* Fails when the donor, to which `sql` is connected, has a prepared XA transaction or does not answer. A dump has such a transaction's GTID
 * and not its rows, so replication would never bring it. Files and CLONE carry it. */
[[nodiscard]] int snapshot_check_prepared(struct context *ctx, struct sql *sql, struct error *err);
/* Connects to the donor and takes the snapshot. Fails if a prepared XA transaction could be missing from it. `snapshot` has its context. */
[[nodiscard]] int snapshot_take(struct snapshot *snapshot, const struct peer_facts *donor, struct error *err);
/* Copies the rows of all tables into the empty tables of the same names. Fails, with the table and its columns, unless each copy is equal.
 * One session reads them all, because neither server shares a snapshot between sessions. Clear the loader before the snapshot. */
[[nodiscard]] int snapshot_copy(struct snapshot *snapshot, struct loader *loader, struct error *err);
void snapshot_clear(struct snapshot *snapshot);
