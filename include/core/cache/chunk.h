/* chunk.h - the statement that reads a part of an index into the buffer pool. Pure. */
#pragma once

#include "core/cache/hot_index.h"

#define INDEX_COLUMNS 32

/* The first columns by which an index is ordered. They need not be unique, and a table without a key has none. */
struct index_key {
	struct key_column {
		const char *name;
		bool descending, nullable;
		unsigned int members; /* of an ENUM, else 0 */
	} columns[INDEX_COLUMNS];
	size_t count;
};

/* Returns the statement that reads so many rows of an index downwards, from the last key of the chunk before. Chunks are numbered from 1.
 * Each leaves its last key in user variables, so no value leaves the server. Unless the index has ended, it sets @reached to its number,
 * and @advanced to whether that key is a new one. Running a chunk again reads the same rows. The caller frees. */
char *chunk_statement(const struct hot_index *index, const struct index_key *key, uint64_t number, uint64_t rows);
