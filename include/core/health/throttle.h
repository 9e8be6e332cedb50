/* throttle.h - how much a primary's commits are slowed, so that a failover never has much to apply. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* A voting replica, as the primary's monitor asks it. */
struct pace_replica {
	char *name, *address;
	uint64_t port;
	bool seen;	 /* it has answered this time */
	bool missed;	 /* it was asked, and has not */
	bool stopped;	 /* its receiver or applier does not run, so no delay would help it */
	uint64_t behind; /* transactions of the primary that it has not applied */
	uint64_t speed;	 /* so many a second it applies; 0: not known yet */
};

/* What one monitor of the primary leaves for the next. */
struct pace {
	uint64_t at_ms;
	uint64_t written;			     /* transactions of the primary, all together */
	uint64_t delay_us;			     /* that each group of commits waits; 0: as configured */
	uint64_t configured_delay, configured_count; /* what the server had before; only beside a delay */
	uint64_t slowed_ms;			     /* when that was last worth a word; 0: it is not */
	struct pace_replica *replicas;
	size_t count;
};

void pace_clear(struct pace *pace);
/* A line for the primary, and one for each replica. The caller frees. */
char *pace_format(const struct pace *pace);
/* False, and *ret is empty, when it is anything else. */
bool pace_parse(const char *text, struct pace *ret);
struct pace_replica *pace_add(struct pace *pace, const char *name, const char *address, uint64_t port);
const struct pace_replica *pace_find(const struct pace *pace, const char *name);

/* How long this one would need for what it has to apply; UINT64_MAX when its speed is not known. */
uint64_t pace_need_ms(const struct pace_replica *replica);
/* The one that would be ready first; NULL: none has answered. */
const struct pace_replica *pace_first(const struct pace *pace);
/* Whether the replicas are to be asked now. */
bool pace_due(const struct pace *before, uint64_t now_ms, uint64_t written, uint64_t limit_ms);
/* Completes `now`: the replicas' speeds, and the delay with which the first of them needs no longer than limit_ms.
 * 0: with which it has nothing left as soon as may be. Replicas that have stopped are taken out of `now`. */
void pace_next(const struct pace *before, struct pace *now, uint64_t limit_ms);
/* Whether commits are to be slowed for this one, which is to take over: it has more than a moment's worth, and can be rid of that in left_ms. */
bool pace_awaits(const struct pace_replica *successor, uint64_t left_ms);
