/* gate.h - MariaDB ends the wait of a group of commits as soon as another transaction wants one of its rows. Then writes wait before they have any:
 * at a gate, which is a request for the global read lock that is never granted, for a second session of ours stands in its way.
 * So no table is flushed, nobody who reads notices, and it is the server that opens the gate again, whatever becomes of this process. */
#pragma once

#include <stdint.h>

#include "run/node/context.h"

/* Where a server does not let commits wait for long while their rows are wanted, writes wait before they begin. */
struct gate {
	struct sql *post; /* the session that keeps the lock from being granted; the one that asks for it is the context's */
	uint64_t waits_cut, shut_ms;
	unsigned int failures;
};
/* Keeps it shut for delay_us, less than a second, if that is needed now. Returns after how many milliseconds it is to be called again. */
uint64_t gate_work(struct context *ctx, struct gate *gate, uint64_t delay_us);
void gate_leave(struct context *ctx, struct gate *gate);
