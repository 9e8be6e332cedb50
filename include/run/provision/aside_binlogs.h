/* aside_binlogs.h - binary logs outside of the data directory share the fate of the data that a copy replaces. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* Of data that have just gone to OWN_REPLACED: the logs in their list are moved into a directory beside them. What cannot be moved stays. */
void aside_binlogs_move(struct context *ctx);
/* Destructive: removes that directory. */
[[nodiscard]] int aside_binlogs_remove(struct context *ctx, struct error *err);
