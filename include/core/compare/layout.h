/* layout.h - how a table's rows are summed, listed and found by their key: the statements that depend on its definition. Pure.
 *
 * A key is text: the values of its columns with commas between them, strings in hexadecimal. It comes from a server or a file, so it is
 * checked before it goes into a statement. The session must have the time zone UTC. Callers free what is returned. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/compare/definition.h"

enum value_kind {
	VALUE_OTHER = 0, /* UUID, INET6, and any type that is not known: as it is printed */
	VALUE_INTEGER,
	VALUE_DECIMAL,
	VALUE_TIME,
	VALUE_REAL,
	VALUE_BITS, /* BIT and SET */
	VALUE_ENUM,
	VALUE_BYTES, /* text and binary strings */
	VALUE_KIND_COUNT,
};

struct key_column {
	char *name; /* quoted */
	enum value_kind kind;
	char *charset;	      /* NULL: it is no text */
	unsigned int members; /* of an ENUM, at most */
	bool is_descending;
};

struct layout {
	char *source;	/* the quoted table, with the index to read it by */
	char *checksum; /* an expression for 32 bits of one row */
	char *written;	/* the same without the stored generated columns; NULL: there are none */
	struct key_column *key;
	size_t key_length;  /* 0: the table has no key that can be used */
	uint32_t key_stamp; /* changes with the key's definition */
};

/* table: quoted, with its schema. */
void layout_make(const char *table, const struct definition *definition, struct layout *ret);
void layout_clear(struct layout *layout);

/* Returns the condition for the rows after one key, up to and including another. NULL for a key: no bound. Returns NULL if a text is no
 * key of this table. */
char *layout_range(const struct layout *layout, const char *after, const char *last);
/* Returns the condition for one row, or NULL if the text is no key of this table. */
char *layout_row(const struct layout *layout, const char *key);
/* The same for people: plain text is not in hexadecimal. */
char *layout_row_shown(const struct layout *layout, const char *key);
/* Returns the key that lies `rows` above `after`, if the key is one ascending integer; else NULL. At most so many rows lie between. */
char *layout_key_above(const struct layout *layout, const char *after, uint64_t rows);

/* One row or none: `found`, the key of the last of the first `rows` rows that meet the condition. */
char *layout_bound_query(const struct layout *layout, const char *condition, uint64_t rows);
/* One row: `counted` and `summed`, of the rows that meet the condition. With `locks` it holds them, and the gaps between them. */
char *layout_sum_query(const struct layout *layout, const char *condition, bool locks);
/* Rows: `found`, a key, LISTED_CHECKSUM_MARK and the row's checksum; of the first `rows` rows that meet the condition. */
char *layout_list_query(const struct layout *layout, const char *condition, uint64_t rows);
#define LISTED_CHECKSUM_MARK "="
