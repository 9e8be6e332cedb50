/* origin.h - why a history of the archive has begun. Pure. */
#pragma once

enum origin {
	ORIGIN_FIRST = 0,
	ORIGIN_RESTORE,
	ORIGIN_GAP,
	ORIGIN_DIVERGED,
	ORIGIN_REWRITTEN,
};

/* Returns the word that the archive stores for an origin, such as "restore". */
const char *origin_name(enum origin origin);
/* Returns the origin for a stored word, or ORIGIN_FIRST if the word is unknown or NULL. */
enum origin origin_parse(const char *name);
/* Returns an origin as a clause for messages, such as "the cluster was restored". */
const char *origin_words(enum origin origin);
