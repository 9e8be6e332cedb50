/* table_groups.h - a server's tables, grouped by their foreign keys. Rows of different groups can be applied in any order. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/archive/sql_words.h"

struct grouped_table {
	struct table table;
	bool is_plain; /* an InnoDB table whose rows do not depend on when, or in which transaction, they are written */
	bool has_primary_key;
	bool has_virtual_column;
	/* Only the primary key orders its rows: it has no foreign or second unique key, and no AUTO_INCREMENT outside of the primary key. */
	bool has_independent_rows;
	uint64_t key_columns; /* a bit for each column of the primary key */
	size_t group;
};

/* Zeroed at first. Add all tables, sort them, link them, and then settle the groups. */
struct table_groups {
	struct grouped_table *tables;
	size_t count;
	bool has_loose_key; /* a foreign key names a table that is not here */
};

void table_groups_add(struct table_groups *groups, const char *schema, const char *name, bool is_plain);
void table_groups_sort(struct table_groups *groups);
/* Returns the table of exactly this name, or NULL. */
struct grouped_table *table_groups_find(const struct table_groups *groups, const char *schema, const char *name);
/* Unites the groups of two tables that a foreign key connects. Either may be NULL, if it was not found. A child with a virtual column is not
 * plain: MariaDB opens children only for the kind of a statement's first change, and crashes if a later one cascades to such a child. */
void table_groups_link(struct table_groups *groups, struct grouped_table *child, struct grouped_table *parent);
/* Gives the tables of a group one number. They stay plain only if all of them are, because a cascade may reach any. After a loose key, all
 * tables are one group: the server may know the missing table by another spelling. */
void table_groups_settle(struct table_groups *groups);
void table_groups_clear(struct table_groups *groups);
