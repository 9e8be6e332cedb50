/* identity.h - reads the identity of the local server's data. It is read once for each process, so that neither a quiet monitor
 * nor an election waits for it, and a dump that replaces systole.mark stops no replica. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Fills in identity, identity_known and admitted of a server that answers. */
void identity_observe(struct context *ctx, struct facts *facts);
