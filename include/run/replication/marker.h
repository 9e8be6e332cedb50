/* marker.h - writes an epoch marker (rules 7 and 9). */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Writes a marker with this reason, or with "" that of a promotion. ctx->marked says whether it was acknowledged in time. */
[[nodiscard]] int marker_write(struct context *ctx, const struct facts *facts, uint64_t epoch, const char *reason, struct error *err);
