/* row_target.h - the server that gets a table's rows: how statements reach it, and how large they may be. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "core/setup/setup_words.h"

enum row_order {
	ROWS_IN_ORDER = 0, /* after all earlier statements, and before all later ones */
	ROWS_IN_ANY_ORDER, /* at the same time as others of this kind */
};

struct row_target {
	/* Runs the statements in one session. It may put them off until the next question, and take them out of the list for that. */
	int (*run)(void *data, struct words *statements, enum row_order order, struct error *err);
	/* Runs the statements now, after all earlier ones. *ret_answer is the last column of the last one's only row, or "". The caller frees. */
	int (*ask)(void *data, const struct words *statements, char **ret_answer, struct error *err);
	void *data;
	const struct dialect *dialect;
	uint64_t packet_bytes; /* its max_allowed_packet, which bounds a statement and a value */
	uint64_t log_bytes;    /* what one statement may write to its binary log; 0: nothing is logged */
	const char *log_limit; /* the name of the variable that says so */
};

/* Returns a list with the statement that prepares a session for storing rows, in a time zone so many minutes from UTC. */
struct words row_target_settings(const struct row_target *target, long offset_minutes);
/* Runs one statement in order, in a session that is prepared for storing rows in UTC. */
[[nodiscard]] int row_target_run(const struct row_target *target, const char *statement, struct error *err);
/* Runs one statement now, in such a session. ret_answer may be NULL. */
[[nodiscard]] int row_target_ask(const struct row_target *target, const char *statement, char **ret_answer, struct error *err);

/* Returns a statement with its raw arguments, which are pairs in braces of a name and a text. The caller frees. */
#define ROWS_RENDER(dialect, statement, ...)                                                                 \
	statement_render(dialect_statement(dialect, statement), (const struct statement_arg[]){__VA_ARGS__}, \
			 sizeof((const struct statement_arg[]){__VA_ARGS__}) / sizeof(struct statement_arg), nullptr, nullptr)
