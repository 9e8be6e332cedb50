/* followers.h - the parameter followers: servers outside of the cluster that the primary points to itself. The promoted monitor begins a detached process
 * for each of them, so none is waited for, and none waits for another. How it ended is in a file, after the primary's epoch and state: one
 * that is new looks at once, and so does one that is well again, for what it saw before may have been its own fault. */
#pragma once

#include <stdint.h>

#include "run/node/context.h"

/* Points the servers of the parameter to this primary, in the background. well: the primary itself is. Returns what is wrong with the first
 * of them, or NULL. */
char *followers_tend(struct context *ctx, uint64_t epoch, bool well);
