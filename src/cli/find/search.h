/* search.h - reads the transactions of an archive in a span of time, for `systole find`. */
#pragma once

#include "cli/find/series.h"

struct search {
	const char *table;	    /* as typed; NULL: any */
	uint64_t history, around_s; /* 0: any history, and no neighbours */
	struct collection found;
	struct names before, after; /* lines about the transactions next to around_s */
	uint64_t pieces;
};

/* Adds the transactions that were committed from from_s to before to_s. */
[[nodiscard]] int search_span(struct search *search, const struct archive *archive, uint64_t from_s, uint64_t to_s, struct error *err);
void search_clear(struct search *search);
