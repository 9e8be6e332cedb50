/* warmth.h - when a replica warms its buffer pool, and what it publishes about that. Pure. */
#ifndef SYSTOLE_CORE_CACHE_WARMTH_H
#define SYSTOLE_CORE_CACHE_WARMTH_H

#include "core/config/config.h"
#include "core/facts/facts.h"

/* The published words. A replica that is warm, or is not to be warmed, publishes none. */
#define WARMTH_UNKNOWN "unknown" /* it has yet to find out */
#define WARMTH_COLD "cold "	 /* and the percentage that it has; it is reading the rest */
#define WARMTH_SHARED "shared"	 /* it leaves half of its buffer pool to its own readers */
#define WARMTH_DENIED "denied"	 /* its account lacks SELECT */

/* Tells whether a node is to keep its buffer pool warm: it could become the primary, and does not replicate from another site. */
bool warming_is_wanted(const struct config *config, const struct facts *facts);
/* Tells whether its replication has time to spare. */
bool warming_is_permitted(const struct facts *facts);
/* Returns what a published word means to an administrator, or NULL if there is nothing to say. The caller frees. */
char *warmth_message(const char *node, const char *word);

#endif
