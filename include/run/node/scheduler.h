/* scheduler.h - what was configured for the event scheduler when the server started. The option file may have been edited since. */
#ifndef SYSTOLE_RUN_NODE_SCHEDULER_H
#define SYSTOLE_RUN_NODE_SCHEDULER_H

#include "core/config/events.h"
#include "run/node/context.h"

/* Stores in ctx->scheduler_file what these options configure, and returns it. */
enum scheduler scheduler_remember(const struct context *ctx, const struct user_options *options);

#endif
