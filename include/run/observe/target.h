/* target.h - remembers a position of the primary until this node has reached it. That shows when a node has caught up, and when it never will. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Tells whether this server process has just been seen to hold a position that the primary had since its start. Otherwise it may add a gap to
 * the facts. */
bool target_observe(const struct context *ctx, struct facts *facts);
