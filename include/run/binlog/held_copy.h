/* held_copy.h - lets a copy of the primary finish while its commits wait for the very node that needs the copy (protocol-changes.md, rule 12).
 * No client is ever told that one of those commits has succeeded. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* Sets facts->copy_held_up on a primary whose commits are stalled while another node is provisioned. It asks the server once an action. */
void held_copy_observe(struct context *ctx, struct facts *facts);
/* Kills the connections of all clients with a statement under way, and then lets the commits end that were in the binary log before.
 * Destructive: their rows become visible, although no replica has them. Later commits wait as before. */
[[nodiscard]] int held_copy_free(struct context *ctx, const struct facts *facts, struct error *err);
