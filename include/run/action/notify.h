/* notify.h - the notifications that mean something: before a demotion, whether the switchover may be; before a promotion, this node's part in the election;
 * after it, this node's attaching to the new primary. */
#pragma once

#include "core/facts/verdict.h"
#include "run/node/context.h"

struct verdict action_notify(struct context *ctx);
