/* definition.h - a table's definition as a server describes it, and what of two definitions differs. Pure.
 *
 * Equal tables are often printed differently, as after a dump or an upgrade. So only what is sure to matter counts as a difference. */
#pragma once

#include <stddef.h>

#include "core/binlog/gtid.h"

/* A row of information_schema.columns. name, data_type and column_type are never NULL. */
struct defined_column {
	const char *name, *data_type, *column_type;
	const char *charset, *collation;
	const char *extra, *expression, *default_text;
	bool is_nullable;
};

/* A row of information_schema.statistics. The parts of one index follow each other, in their order. index and type are never NULL. */
struct index_part {
	const char *index;
	const char *column; /* NULL: an expression */
	const char *type;   /* BTREE, FULLTEXT, ... */
	const char *prefix; /* its length; NULL: the whole column */
	bool is_unique, is_descending, is_visible;
};

/* It owns none of its texts and arrays. */
struct definition {
	enum gtid_flavour flavour;
	const char *printed; /* by SHOW CREATE TABLE */
	const struct defined_column *columns;
	size_t column_count;
	const struct index_part *parts;
	size_t part_count;
};

/* Tells whether the tables of an engine are opened and compared. `engine` may be NULL. */
bool engine_is_compared(const char *engine);
/* Tells whether an engine's tables keep no rows of their own on a disk, so that there is nothing which could be equal. */
bool engine_keeps_no_rows(const char *engine);
/* Returns how many parts the index has that begins at parts[first]. */
size_t definition_index_length(const struct definition *definition, size_t first);
/* Returns the text of SHOW CREATE TABLE without the AUTO_INCREMENT counter, which each server keeps for itself. The caller frees. */
char *definition_without_counter(const char *printed);
/* Returns a clause about the node's table, such as "the index `k` is missing", or NULL if nothing differs. The caller frees. */
char *definition_difference(const struct definition *reference, const struct definition *node);
