/* idle.h - whether a server that does not answer does anything at all. */
#pragma once

#include <stdint.h>

#include "io/proc.h"
#include "run/node/context.h"

/* It has not answered for ten minutes, and has nothing to show for them. */
bool server_is_idle(const struct context *ctx);

/* A server that has not answered for so long has to show for it. One that is full may have clients that do nothing, and one that
 * starts may wait for a lock: they are given longer. */
#define SILENT_MS 60000

/* Of a server that does not answer: it has done next to nothing in all the time that it is given. What it did before that does not count. */
bool is_idle(const struct context *ctx, const struct proc_usage *usage, uint64_t limit_ms);
