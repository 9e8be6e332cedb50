/* waiter.h - the second client of `systole drill`, which waits for an answer without a timeout, as most applications do. */
#pragma once

#include "run/node/context.h"

/* Connects to a server and begins to wait, in a thread that lasts at most as long as the program. Call it once. Returns false on failure. */
bool waiter_start(struct context *ctx, const struct peer_facts *server);
/* Returns when the connection got its error, or 0 while it waits. */
uint64_t waiter_ended_ms(void);
