/* kept_data.h - tells `systole` of this node's rebuilds, and of the data that it keeps until a person removes it. The directories themselves
 * are the only record of that data, so whatever lands in OWN_DAMAGED is shown, and `rm -r` ends the message. It removes nothing. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Publishes both lists of core/report/evidence.h. On a disk that may hang nothing is looked for, and the last list stands. */
void kept_data_publish(struct context *ctx, const struct facts *facts);
