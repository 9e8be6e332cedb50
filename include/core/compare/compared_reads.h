/* compared_reads.h - how many rows the comparisons have read of each table, on each server since its start. Pure.
 *
 * A replica is warmed with what the primary's counters show as read. The servers cannot leave a session out of those counters, so the warmer
 * subtracts these reads. They are kept for the replicas too, because one of them will be the primary. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/cache/hot_index.h"
#include "core/compare/step.h"

enum {
	READS_SERVERS_MAX = 9,
	/* The reads of a table that is left out for one of these two limits are estimated from `passes`. */
	READS_TABLES_MAX = 300,	       /* those that were read most */
	READS_SMALL_TABLE_ROWS = 1000, /* a table of fewer rows is not counted, because there may be thousands */
};

struct server_reads {
	char *address;
	uint64_t since; /* when the server was started, in seconds since 1970 */
	uint64_t passes; /* how many comparisons have read from it since, wholly or in part */
};

struct table_reads {
	uint32_t hash; /* of the names */
	uint64_t rows[READS_SERVERS_MAX];
};

struct compared_reads {
	uint64_t serial; /* of two, that with the higher one is the newer */
	/* A comparison that is under way says beforehand what it may read until it counts again: so many rows, from this table on. */
	uint64_t advance;
	struct compare_place from;
	struct server_reads servers[READS_SERVERS_MAX];
	size_t server_count;
	struct table_reads tables[READS_TABLES_MAX];
	size_t table_count;
};

void compared_reads_clear(struct compared_reads *reads);
/* Counts a pass on a server, and returns its column, or -1 if there is no room. The column begins anew if the server has been started since. */
int compared_reads_server(struct compared_reads *reads, const char *address, uint64_t uptime_s, uint64_t now);
void compared_reads_add(struct compared_reads *reads, int server, const char *schema, const char *table, uint64_t rows);
/* Adds all of `more`, and takes over its advance. */
void compared_reads_merge(struct compared_reads *reads, const struct compared_reads *more);
/* Takes these reads out of a primary's counters. `hot` is sorted by table, and not aged yet. */
void compared_reads_subtract(const struct compared_reads *reads, const char *address, uint64_t uptime_s, uint64_t now,
			     struct hot_indexes *hot);

/* Returns one line of ASCII. The caller frees. */
char *compared_reads_format(const struct compared_reads *reads);
/* Replaces *newest by the reads in `text`, if those are valid and newer. `text` may be NULL. */
void compared_reads_take_newer(struct compared_reads *newest, const char *text);
