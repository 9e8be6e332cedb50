/* apply.h - one effect a step. Whether it took place is for the next look to say. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "run/node/context.h"

/* One idempotent step; its success is what the next look shows. -1: it could not be tried, with the reason. */
[[nodiscard]] int apply(struct context *ctx, const struct facts *facts, const struct verdict *verdict, struct error *err);
