/* progress.h - follows from monitor to monitor whether a primary's writes end, and whether a replica catches up. It only reads. */
#pragma once

#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "run/node/context.h"

/* Returns the message for a stall of this node, or STEP_NONE. Call it once in each recurring monitor. */
struct verdict progress_observe(struct context *ctx, const struct facts *facts);
