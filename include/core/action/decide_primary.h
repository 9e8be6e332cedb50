/* decide_primary.h - the monitor's decision for a primary whose server answers. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* Decides whether the primary is superseded, and whether its commits wait for replicas or go on without them. */
struct verdict decide_monitor_primary(const struct config *config, const struct facts *facts);

/* Tells whether commits are stalled, and a peer is a voter whose acknowledgement would release them. */
bool peer_may_acknowledge(const struct facts *facts, const struct peer_facts *peer);
