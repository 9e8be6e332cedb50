/* sources.h - which nodes are leaves: the node attribute systole-RESOURCE-source says whom one replicates from, and systole-RESOURCE-delay how much later. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

void sources_observe(struct context *ctx, bool peers,
		     struct facts *facts); /* before the peers: says in ctx whether it is known who votes */
/* Tells whether this node has the attribute of a witness. ask: the CIB, and not only what an earlier action has read there. */
bool witness_is_marked(struct context *ctx, bool ask);
