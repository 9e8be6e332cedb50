/* instances.h - how many instances there should be, as the CIB says it now: what Pacemaker has told this action may be older, and counts nodes that are never to
 * run one. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

void instances_observe(struct context *ctx, bool ask,
		       const struct facts *facts); /* sets config.instance.clone_max; ask: the cluster, too */
/* -1: an address for clients does not go with the primary. */
[[nodiscard]] int colocation_check(const struct context *ctx, struct error *err);
/* Fails if instances_observe() has found a harmful setting of Pacemaker. */
[[nodiscard]] int hazard_check(const struct context *ctx, struct error *err);
