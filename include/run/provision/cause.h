/* cause.h - names the event, table or statement by which a replica has diverged. It changes nothing. */
#ifndef SYSTOLE_RUN_PROVISION_CAUSE_H
#define SYSTOLE_RUN_PROVISION_CAUSE_H

#include "core/facts/facts.h"
#include "run/node/context.h"
#include "run/provision/aside.h"

/* Returns the cause in words that are the same each time, without positions or values. NULL: the node has no errant transactions, and its
 * applier no error. The caller frees. */
char *cause_of_divergence(struct context *ctx, const struct facts *facts, const struct errant *errant);

#endif
