/* worker.h - the detached process for what takes longer than an action. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

[[nodiscard]] int worker_detach(struct context *ctx, struct error *err);

[[nodiscard]] int worker_kill(struct context *ctx, struct error *err);
/* Pacemaker may demote a dead primary by its score alone, and then monitors nothing there until another is promoted. If that takes long, a worker
 * brings the server back. */
void worker_reserve(struct context *ctx, const struct facts *facts);
/* Waits for one that is about to. */
bool worker_has_ended(const struct context *ctx);
