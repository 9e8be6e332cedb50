/* scan.h - reads an index into a replica's buffer pool, in short statements at a bounded rate. */
#ifndef SYSTOLE_RUN_CACHE_SCAN_H
#define SYSTOLE_RUN_CACHE_SCAN_H

#include "core/cache/hot_index.h"
#include "run/node/context.h"

struct scan {
	struct context *ctx; /* connected to the local server, with an account that may read all tables */
	uint64_t page_bytes, pool_pages;
	uint64_t passed, scanned, missed; /* pages so far: that are dealt with; of those, scanned; of those, read from disk */
	uint64_t cached_ms;		  /* spent on pages that were cached already */
	uint64_t chunks, shared_chunks;	  /* so far, and those during which clients were reading too */
	bool full;			  /* the buffer pool has no free pages */
	bool denied;			  /* the account may not read a table */
	bool (*may_go_on)(const struct scan *scan, void *data); /* asked before each chunk; it may wait */
	void *data;
};

/* Reads the pages with the highest keys of an index. An index that cannot be read in order is skipped. Returns false if the round is
 * to end. */
bool index_scan(struct scan *scan, const struct hot_index *index);

#endif
