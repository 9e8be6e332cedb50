/* row_copy.h - copies the rows of one table to another server, and shows by a checksum of each column that they have arrived unchanged.
 * The table exists there and is empty. The servers' dump programs are not used for rows, because they carry what a server prints: see
 * core/backup/row_text.h. */
#ifndef SYSTOLE_RUN_PROVISION_ROW_COPY_H
#define SYSTOLE_RUN_PROVISION_ROW_COPY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "core/backup/row_text.h"
#include "io/sql.h"
#include "run/node/context.h"

/* A table may take as long as it takes: a query ends when its server does. */
#define ROWS_DEADLINE_MS (6ull * 86400 * 1000)

/* The server that gets the rows. */
struct row_target {
	/* Runs `settings` and then `statement` in one session. It may put them off until the next question. */
	int (*run)(void *data, const char *settings, const char *statement, struct error *err);
	/* Answers a query for one value, which the caller frees. */
	int (*ask)(void *data, const char *query, char **ret_answer, struct error *err);
	void *data;
};

struct copied_column {
	char *name; /* quoted */
	enum column_kind kind;
	bool is_generated; /* and stored: the target computes it again, so it is compared and not sent */
	bool has_literal_default;
};

struct row_copy {
	struct context *ctx;
	struct sql *source; /* a session that has run STATEMENT_ROWS_READER */
	char *table;	    /* quoted, with its schema */
	bool with_history;  /* of a system-versioned table */
	struct copied_column *columns;
	size_t column_count;
	char *anchor; /* an expression for the moment from which a stored column is generated; NULL: none */
	char *sums;   /* the number of rows, and a checksum for each column; NULL: the rows are not compared */
	uint64_t rows;
};

/* Reads the table's columns. `copy` has its context and source. is_versioned: it is a system-versioned table of MariaDB. */
int row_copy_open(struct row_copy *copy, const char *schema, const char *name, bool is_versioned, struct error *err);
/* Takes the checksums with which the copy will be compared, and counts the rows. */
int row_copy_sum(struct row_copy *copy, struct error *err);
/* Copies the rows into `table`, a quoted name, and corrects the defaults that a printed definition has changed. Fails if the number of rows
 * differs afterwards. *ret_altered: the names of the columns that differ, to be freed; NULL if none does. */
int row_copy_run(struct row_copy *copy, const struct row_target *target, const char *table, char **ret_altered, struct error *err);
/* Runs STATEMENT_ROWS_KEYS for the target's table of the same name. */
int row_copy_keys(const struct row_copy *copy, const struct row_target *target, const char *word, struct error *err);
void row_copy_clear(struct row_copy *copy);
/* Tells whether this server takes the history of a system-versioned table. */
bool row_copy_has_history(const struct context *ctx);

#endif
