/* hot_index.h - the indexes that a primary has cached, and the statements that read them on a replica. Pure. */
#ifndef SYSTOLE_CORE_CACHE_HOT_INDEX_H
#define SYSTOLE_CORE_CACHE_HOT_INDEX_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define INDEX_COLUMNS 32

struct hot_index {
	char *schema, *table, *name;
	uint64_t pages;
};

struct hot_indexes {
	struct hot_index *items;
	size_t count;
	uint64_t pages; /* of all, see hot_indexes_fit() */
};

/* Adds an index of a table that InnoDB calls "`schema`.`table`", with or without a partition. The server's own tables and
 * names of another form are left out. */
void hot_indexes_add(struct hot_indexes *list, const char *table, const char *name, uint64_t pages);
/* Merges the partitions, puts small indexes first, and scales all so that they fit a buffer pool of so many pages. */
void hot_indexes_fit(struct hot_indexes *list, uint64_t pool_pages);
void hot_indexes_clear(struct hot_indexes *list);

/* The columns by which an index is ordered. */
struct index_key {
	const char *columns[INDEX_COLUMNS];
	bool descending[INDEX_COLUMNS], nullable[INDEX_COLUMNS];
	size_t count;
};

/* Returns the statement that reads a chunk of an index, from its highest key downwards. Chunks are numbered from 1. Each leaves its last
 * key in user variables for the next, so no value leaves the server, and its number in @reached unless the index has ended. Running
 * a chunk again reads the same rows. The caller frees. */
char *chunk_statement(const struct hot_index *index, const struct index_key *key, uint64_t number, uint64_t rows);

#endif
