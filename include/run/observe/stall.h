/* stall.h - from monitor to monitor: whether commits that wait are acknowledged. A replica whose node has died, or whose network is cut, stays connected in the
 * eyes of the server for minutes. One that receives a commit of a gigabyte acknowledges nothing for as long, and is there. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* On a primary: whether commits are acknowledged. */
void stall_observe(struct context *ctx, struct facts *facts);
