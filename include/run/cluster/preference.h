/* preference.h - what an administrator has said of the nodes' part in elections: the node attribute systole-RESOURCE-preference. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

void preference_observe(struct context *ctx, bool ask, struct facts *facts);
