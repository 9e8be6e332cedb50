/* index_text.h - the secondary indexes in what SHOW CREATE TABLE prints, so that they can be dropped and added again as they were.
 * It knows only plain B-trees of plain InnoDB tables, and says so for any other table. This module only reads text. */
#pragma once

#include <stddef.h>

struct plain_index {
	char *name;   /* quoted */
	char *clause; /* as in the definition: KEY `name` (`column`) */
};

struct plain_table {
	bool has_primary_key;
	/* In the definition's order. Without a primary key the unique ones are left out, because InnoDB may order the rows by one of them. */
	struct plain_index *indexes;
	size_t index_count;
};

/* Reads a definition whose names are in backquotes. Returns false, and leaves *ret as it is, unless all of this holds:
 * 1. The engine is InnoDB, and the table is not system-versioned.
 * 2. No column is generated.
 * 3. Each index is a visible B-tree on columns or their prefixes, with no other option than a comment. */
bool plain_table_parse(const char *definition, struct plain_table *ret);
bool plain_table_has_index(const struct plain_table *table, const char *name);
void plain_table_clear(struct plain_table *table);
