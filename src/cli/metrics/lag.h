/* lag.h - turns a replica's lag in transactions into seconds, from earlier positions of its source. Pure.
 *
 * The server's own figure will not do: it is NULL for a stopped applier, and 0 for a receiver whose packets are dropped. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define LAG_SAMPLES_MAX 256

/* How many transactions the source had at which time of this node's monotonic clock. Both only grow. */
struct lag_samples {
	struct lag_sample {
		uint64_t at_ms, transactions;
	} items[LAG_SAMPLES_MAX];
	size_t count;
};

/* Appends a sample, and drops those that it contradicts, as after a restore. When there is no room, old samples are thinned out. */
void lag_samples_add(struct lag_samples *samples, uint64_t at_ms, uint64_t transactions);
/* Parses what lag_samples_format() has written, up to the first line that is no sample. NULL gives none. */
void lag_samples_parse(const char *text, struct lag_samples *ret);
/* Returns one line for each sample. The caller frees. */
char *lag_samples_format(const struct lag_samples *samples);

/* Estimates the age, at the newest sample, of the oldest transaction that a replica lacks. `applied` is how many of the source's
 * transactions it has. Returns false if no two samples enclose that transaction closely enough. */
bool lag_estimate_ms(const struct lag_samples *samples, uint64_t applied, uint64_t *ret_ms);
