/* rewrite.h - what a node does when its history was rewritten under connected replicas. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* STEP_NEW_GENERATION. Destructive: all that is of another generation is copied anew. */
[[nodiscard]] int generation_begin(struct context *ctx, const struct facts *facts, struct error *err);
