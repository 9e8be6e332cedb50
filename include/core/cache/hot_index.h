/* hot_index.h - which indexes a primary reads, and how much of each a replica keeps in its buffer pool. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* What InnoDB calls the rows of a table without a key. */
#define INDEX_KEYLESS "GEN_CLUST_INDEX"

struct hot_index {
	char *schema, *table, *name;
	uint64_t size, rows; /* leaf pages and rows by InnoDB's statistics, which can be far off */
	uint64_t reads;	     /* rows read on the primary since its start */
	uint64_t recent;     /* the same, of the last hours */
	uint64_t pages;	     /* to be kept; `size` means the whole index, however large it really is */
	bool may_lack_reads; /* more may have been subtracted from `reads` than a comparison under way has read so far */
};

struct hot_indexes {
	struct hot_index *items;
	size_t count;
	uint64_t pages; /* of all */
};

/* The functions are called in this order. */

/* Adds an index, unless a name is NULL. */
void hot_indexes_add(struct hot_indexes *list, const char *schema, const char *table, const char *name, uint64_t size, uint64_t rows);
/* Sorts by table, each with its clustered index first. */
void hot_indexes_sort(struct hot_indexes *list);
/* Returns the position behind the indexes of the table that begins at `first`. */
size_t hot_table_end(const struct hot_indexes *list, size_t first);
/* Stores a counter of the primary. It also counts for the clustered index, which holds the rows, and only for that if `name` is NULL. */
void hot_indexes_count(struct hot_indexes *list, const char *schema, const char *table, const char *name, uint64_t reads);
/* Sets the recent reads, from what the last call returned, or NULL. The caller frees. */
char *hot_indexes_age(struct hot_indexes *list, const char *history, uint64_t server_id, uint64_t uptime_s);
/* Shares out a buffer pool of so many pages, and puts small shares first. */
void hot_indexes_fit(struct hot_indexes *list, uint64_t pool_pages);
void hot_indexes_clear(struct hot_indexes *list);
