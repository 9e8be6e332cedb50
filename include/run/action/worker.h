/* worker.h - the detached process for what takes longer than an action. */
#ifndef SYSTOLE_RUN_ACTION_WORKER_H
#define SYSTOLE_RUN_ACTION_WORKER_H

#include "base/error.h"
#include "run/node/context.h"

/* The detached worker: brings the server back and fills it, then ends. Its data is the context. */
int worker_run(struct context *ctx);

int worker_detach(struct context *ctx, struct error *err);

int worker_kill(struct context *ctx, struct error *err);

#endif
