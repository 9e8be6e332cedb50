/* warmer.h - the detached process that warms a replica's buffer pool, one round at a time. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Starts a round when one is due, and lets a running one go on, pause or end. */
void warmer_tend(struct context *ctx, const struct facts *facts);
void warmer_end(const struct context *ctx);
