/* row_copy.h - copies the rows of one table to another server, and shows by a checksum of each column that they have arrived unchanged.
 * The table exists there and is empty. The servers' dump programs are not used for rows, because they carry what a server prints: see
 * core/backup/row_text.h. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/backup/row_text.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/rows/row_target.h"

/* A table may take as long as it takes: a query ends when its server does. */
#define ROWS_DEADLINE_MS (6ull * 86400 * 1000)

struct copied_column {
	char *name; /* quoted */
	enum column_kind kind;
	bool is_generated; /* and stored: the target computes it again, so it is compared and not sent */
	bool has_literal_default;
};

/* A table as information_schema.tables lists it. */
struct listed_table {
	const char *schema, *name, *engine, *type;
};

struct row_copy {
	struct context *ctx;
	struct sql *source; /* a session that has run STATEMENT_ROWS_READER */
	char *table;	    /* quoted, with its schema */
	char *destination;  /* the same on the target */
	bool is_versioned;  /* a system-versioned table of MariaDB */
	bool with_history;  /* of such a table */
	bool sorts_keys;    /* its engine is MyISAM or Aria */
	struct copied_column *columns;
	size_t column_count;
	char *generated_bytes; /* an expression for the length of a row's generated values; NULL: it has none */
	char *anchor;	       /* an expression for the moment from which a stored column is generated; NULL: none */
	char *sums;	       /* the number of rows, and a checksum for each column; NULL: the rows are not compared */
	uint64_t rows;
	char *defaults;		    /* the statement that corrects the defaults which a printed definition has changed; NULL: none has */
	char *definition;	    /* that the target's table had before indexes were dropped from it; NULL: none was */
	enum row_order order;	    /* in which the target may store the rows */
	uint64_t largest_row_bytes; /* the most that a row which was sent can take in a binary log */
};

/* Reads the table's columns. `copy` has its context and source. Its destination becomes the table of the same name. */
[[nodiscard]] int row_copy_open(struct row_copy *copy, const struct listed_table *table, struct error *err);
/* Takes the checksums with which the copy will be compared, and counts the rows. */
[[nodiscard]] int row_copy_sum(struct row_copy *copy, struct error *err);
/* Sends the rows, and corrects the defaults that a printed definition has changed. The destination may lack indexes afterwards. */
[[nodiscard]] int row_copy_send(struct row_copy *copy, const struct row_target *target, struct error *err);
/* Builds those indexes, and compares the copy. Fails if the number of rows differs. *ret_altered: the names of the columns that differ, to be
 * freed; NULL if none does. It uses the source only if the copy has an anchor, and may otherwise run in any thread. */
[[nodiscard]] int row_copy_finish(struct row_copy *copy, const struct row_target *target, char **ret_altered, struct error *err);
void row_copy_clear(struct row_copy *copy);
/* Tells whether this server takes the history of a system-versioned table. */
bool row_copy_has_history(const struct context *ctx);

/* Returns the words behind a table's name by which a query sees all the rows that are copied. */
static inline const char *row_copy_period(const struct row_copy *copy)
{
	return copy->with_history ? " FOR SYSTEM_TIME ALL" : "";
}
