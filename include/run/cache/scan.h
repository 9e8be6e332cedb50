/* scan.h - reads an index into a replica's buffer pool, in short statements at a bounded rate. */
#pragma once

#include "core/cache/hot_index.h"
#include "core/cache/warmth.h"
#include "run/node/context.h"

/* One pass over the hot indexes. */
struct scan {
	struct context *ctx; /* connected to the local server, with an account that may read all tables */
	uint64_t pool_pages;
	struct warmth warmth;
	uint64_t busy_ms;			    /* spent in statements */
	uint64_t looked_ms;			    /* when the next two were last asked */
	bool full, shared;			    /* the buffer pool has no free pages; clients are reading too */
	uint64_t looks, shared_looks;		    /* how often they were asked, and clients were reading */
	struct error failure;			    /* of the last index that could not be read */
	bool (*may_go_on)(const struct scan *scan); /* asked before each chunk; it may wait */
};

/* Reads an index from its highest key downwards, and counts what it could not read. Returns false if the pass is to end. */
bool index_scan(struct scan *scan, const struct hot_index *index);
