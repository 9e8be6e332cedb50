/* handover.h - gives a node the cluster's CA and passwords where it cannot derive them: because Corosync has had another key since, or
 * a person or `systole setup` has made them. They travel in a private node attribute, encrypted with Corosync's key, and only on request. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Asks for them, takes them, or answers another node. It does nothing unless the other nodes are known. */
void handover_tend(struct context *ctx, const struct facts *facts);
