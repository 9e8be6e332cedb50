/* throttle.h - the parameter max_backlog: commits of a primary wait a little longer for each other while all its replicas fall behind, or the one
 * that is to take over has yet to catch up. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Slows a primary's commits, or lets them go again, so that its replicas keep up. */
void pace_tend(struct context *ctx, const struct facts *facts);
/* Before a switchover: slows them until that node has next to nothing left to apply, or comes no nearer. */
void pace_hand_over(struct context *ctx, const char *successor);
/* As fast as configured: this server has no replicas to wait for any more. */
void pace_end(struct context *ctx);
