/* rehearsal.h - each replica tries what a failover would need of it, in a detached process. It changes nothing. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Starts a rehearsal on a voting replica if one is due. Returns what the last one found missing, or NULL. The caller frees. */
char *rehearsal_tend(struct context *ctx, const struct facts *facts);
