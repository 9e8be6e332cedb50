/* rebuilds.h - the causes for which this node was rebuilt after it had diverged. The list begins anew at a promotion, at a rebuild
 * that a person asks for, and after 40 days without a rebuild, so that a monthly job counts, too. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Fills in rebuilds, rebuilds_alike and rebuild_cause. */
void rebuilds_observe(const struct context *ctx, struct facts *facts);
/* Adds a rebuild to the list. */
[[nodiscard]] int rebuilds_add(const struct context *ctx, const char *cause, struct error *err);
