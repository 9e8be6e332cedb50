/* observe.h - gathers the facts for a decision. It changes nothing in the server. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Looks at what is asked for (bits of enum look; the server's process always). What was not answered stays UNKNOWN. */
void observe(struct context *ctx, unsigned int look, struct facts *ret);
/* The same, but what facts->server says stands, as long as the process lives. */
void observe_others(struct context *ctx, unsigned int look, struct facts *facts);
