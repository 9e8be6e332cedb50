/* monitor.h - the action monitor: around its decision, what is tended and published, and which of all that is wrong is said. */
#pragma once

#include "core/facts/verdict.h"
#include "run/node/context.h"

struct verdict action_monitor(struct context *ctx);
