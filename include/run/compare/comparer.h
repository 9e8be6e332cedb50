/* comparer.h - the worker systole-compare, which makes one pass over all tables at a slow pace. It runs on the primary, and in an adoption
 * on one of the nodes. It only publishes what it finds: each replica draws its own conclusion, see compare_tend.h. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* What NOTE_COMPARE_PERMIT says. With any other text the worker waits, and it ends when no monitor renews the note. */
#define COMPARE_PERMITTED "yes"

/* Starts the worker. Closes the context's connections. */
void comparer_start(struct context *ctx, const struct peer_facts *reference);
/* Tells the worker to end after its present step. What that step finds is dropped. */
void comparer_end(const struct context *ctx);
