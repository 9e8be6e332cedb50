/* guard.h - without fencing, a detached process beside each server does what Pacemaker cannot when it is cut off, frozen or dead: it ends
 * a primary that has been replaced, and takes its addresses away. No acknowledged write depends on it, only where clients arrive and what they read. */
#ifndef SYSTOLE_RUN_ACTION_GUARD_H
#define SYSTOLE_RUN_ACTION_GUARD_H

#include <stdbool.h>

#include "run/node/context.h"

/* Starts it where it is needed and missing. open: the server that runs is the primary. */
void guard_tend(struct context *ctx, bool open);
/* When the server has stopped. */
void guard_end(struct context *ctx);

#endif
