/* row_text.h - how a column's values are read from one server and written to another without changing.
 *
 * What a server prints is often not what it stores: a FLOAT has six digits, text is converted to another character set, and an ENUM's
 * invalid value looks like its empty member. So each kind of column has an expression that reads all of a value, and a literal that stores
 * it again. The reading session must have character_set_results = NULL and the time zone UTC. This module only makes text. */
#pragma once

#include <stddef.h>

#include "base/str.h"

enum column_kind {
	COLUMN_PRINTED = 0, /* integers, decimals, dates, and any type that is not known: the server prints them whole */
	COLUMN_BYTES,	    /* text in any character set, binary strings, bits, geometry, vectors */
	COLUMN_REAL,	    /* FLOAT and DOUBLE */
	COLUMN_MEMBERS,	    /* ENUM and SET */
	COLUMN_TIMESTAMP,
	COLUMN_SHORT_YEAR, /* MariaDB's YEAR(2), which stores the century too */
	COLUMN_JSON,	   /* MySQL's binary type; MariaDB's JSON is text */
	COLUMN_KIND_COUNT,
};

/* Returns the kind of a column, from data_type and column_type of information_schema.columns. */
enum column_kind column_kind_of(const char *data_type, const char *column_type);
/* Returns an expression that reads the value of `column`, which is a quoted name or an expression itself. The caller frees. */
char *column_reading(enum column_kind kind, const char *column);
/* Returns an expression for a number that depends on the stored value, and not on the session's time zone. The caller frees. */
char *column_checksum(enum column_kind kind, const char *column);
/* Appends the literal for a value that column_reading() has read; NULL is SQL's NULL. The result contains no NUL byte and no line end.
 * Returns false if the value is none that this expression gives. */
bool column_literal_add(struct strbuf *out, enum column_kind kind, const char *value, size_t length);
/* Appends the expression that stores such a value from a user variable, which holds its bytes as a binary string. Returns false, and appends
 * nothing, for a value that only its literal can carry. */
bool column_variable_add(struct strbuf *out, enum column_kind kind, const char *value, const char *variable);
/* Returns the literal of a default that SHOW CREATE TABLE may have changed, to be freed, or NULL for one that it prints whole. `value` is
 * what column_reading() has read of the default. */
char *column_default_correction(enum column_kind kind, const char *value, size_t length);
/* Returns an expression for the moment, in UTC, that a generated column's expression converts by FROM_UNIXTIME() or UNIX_TIMESTAMP(). Returns
 * NULL if it calls neither. The caller frees. */
char *generated_moment(const char *expression);
