/* ranking.h - orders the series by how likely each is the mistake, and judges whether the first can be offered as that. */
#pragma once

#include "cli/find/series.h"

enum doubt {
	DOUBT_NONE,
	DOUBT_WHICH,	 /* another series is as likely */
	DOUBT_TOGETHER,	 /* an earlier series may be part of the same mistake */
	DOUBT_BEGINNING, /* it may have begun before what was seen */
};

struct ranking {
	/* First what has hit a whole table or stands out by its size, the newest first; then the others by size. */
	struct series shown[2 * CHANGES_SHOWN];
	size_t count;
	uint64_t unlisted; /* wanted changes that are in none of them */
	enum doubt doubt;  /* about the first */
};

/* from_s: where the search began; 0: at the beginning of the archive. The ranking borrows the changes of the collection. */
void ranking_make(struct collection *collection, uint64_t from_s, struct ranking *ret);
