/* acknowledgement.h - repeats an acknowledgement that was lost with a replica's connection (protocol.md, rule 1). */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Releases the stalled commits of a primary if a voter has executed all of its binary log. */
void acknowledgement_repeat(struct context *ctx, const struct facts *facts);
