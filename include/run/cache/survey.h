/* survey.h - finds out what a replica should have in its buffer pool, from counters and statistics. It never reads the pool itself. */
#pragma once

#include "core/cache/hot_index.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

struct cache_survey {
	struct hot_indexes hot;
	uint64_t page_bytes, pool_pages; /* of the replica */
	uint64_t primary_ms;		 /* for which the primary has worked on it */
};

/* Fills in a zeroed survey, and leaves ctx->sql ready to read the indexes. Returns NULL, or the word of core/cache/warmth.h for why
 * nothing is to be read. */
const char *cache_survey(struct context *ctx, const struct peer_facts *primary, struct cache_survey *survey);
/* Returns a status variable of a server, or UINT64_MAX. */
uint64_t cache_status(struct context *ctx, struct sql *sql, const char *name);
