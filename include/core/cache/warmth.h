/* warmth.h - when a replica warms its buffer pool, and what it publishes about that. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"

/* The published words. A replica that is warm, or is not to be warmed, publishes none. */
#define WARMTH_WARM ""
#define WARMTH_UNKNOWN "unknown"     /* it has yet to find out */
#define WARMTH_COLD "cold "	     /* and the percentage that it has; it is reading the rest */
#define WARMTH_SHARED "shared"	     /* it leaves half of its buffer pool to its own readers */
#define WARMTH_DENIED "denied"	     /* its account lacks SELECT */
#define WARMTH_PARTLY "partly "	     /* and the percentage that it has; it gets no warmer */
#define WARMTH_UNCOUNTED "uncounted" /* the primary has no counters or statistics of indexes */
#define WARMTH_FAILED "failed"	     /* a server has not answered the warmer */

/* What a pass over the hot indexes has measured, in pages. */
struct warmth {
	uint64_t page_bytes;
	uint64_t wanted, passed; /* in all, and so far */
	uint64_t missed, unread; /* were not in the buffer pool; were skipped, or have failed */
};

/* Tells whether clients would feel the lack of so many pages. */
bool warmth_lacks(const struct warmth *warmth, uint64_t pages);
/* Returns how many pages a pass will still find missing, if the rest is like those so far. */
uint64_t warmth_forecast(const struct warmth *warmth);
/* Returns WARMTH_COLD or WARMTH_PARTLY with the percentage for the lack of so many pages. The caller frees. */
char *warmth_word(const struct warmth *warmth, const char *prefix, uint64_t pages);

/* Tells whether a node is to keep its buffer pool warm: it could become the primary, and does not replicate from another site. */
bool warming_is_wanted(const struct config *config, const struct facts *facts);
/* Tells whether its replication has time to spare. */
bool warming_is_permitted(const struct facts *facts);
/* Returns what a published word means to an administrator, or NULL if there is nothing to say. The caller frees. */
char *warmth_message(const char *node, const char *word);
