/* notifier.h - has `systole metrics --notify` look for what an alert's recipients are to be told, so that an alert needs no set-up beside
 * itself. It sends nothing, and no action waits for it. In a cluster without an alert it does nothing. */
#pragma once

#include "run/node/context.h"

#define METRICS_DIRECTORY "/run/systole-metrics"

/* Begins a look, because there is news. */
void notifier_wake(struct context *ctx);
/* Begins a look if there has been none lately, as where systole-metrics.timer does not run. */
void notifier_tend(struct context *ctx);
/* Notes that a look has begun on this node. */
void notifier_look_note(void);
