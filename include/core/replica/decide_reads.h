/* decide_reads.h - whether a node may serve reads: what the node attribute says that reader addresses and proxies go by. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"

/* Whether this node may serve reads; UNKNOWN: as before, or not yet. */
enum tri decide_reads(const struct config *config, const struct facts *facts);
