/* hook_worker.h - the detached process that calls on_role_change until it succeeds. It works for the request in hook_file, and ends as soon
 * as that file says something else. */
#pragma once

#include "run/node/context.h"

/* Starts a worker for the request in hook_file. For an empty request it only ends what an earlier one has left, and removes the files. */
void hook_worker_start(struct context *ctx);
