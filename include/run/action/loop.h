/* loop.h - observe, decide, apply, until it is done. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "run/node/context.h"

/* Clients wait for this action, or an administrator: now and then the log says for what. */
void wait_tell(struct context *ctx, const char *reason);

/* The loop. look: what every round of it observes. ret_facts may be NULL; else the last facts, the caller clears. */
struct verdict run_loop(struct context *ctx, decide_function *decide, unsigned int look, struct facts *ret_facts);

struct verdict action_failed(const struct error *err);
void sessions_tell(const struct context *ctx); /* in the log, how many this action has cut */
