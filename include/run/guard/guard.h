/* guard.h - the guard, a detached process beside each server. It keeps clients away from a primary that has dropped out of the cluster,
 * and kills one that is superseded. No acknowledged write depends on the guard, only where clients arrive and what they read. */
#pragma once

#include "run/node/context.h"

/* Starts a detached guard, after closing the connections to the server and the cluster. It starts none if one
 * runs, outside of a cluster, in an action run by hand, for a single instance, or if the local state cannot be read. A failed start is only
 * logged. `primary` says that the running server is the writable primary. */
void guard_tend(struct context *ctx, bool primary);
/* Tells the guard to exit, by removing its marker file. Call it when the server has stopped. */
void guard_end(struct context *ctx);
