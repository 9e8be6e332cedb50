/* preflight.h - what can be known before a server is started: for validate-all and `systole check`. Nothing here keeps a server from starting that would. */
#ifndef SYSTOLE_RUN_SERVER_PREFLIGHT_H
#define SYSTOLE_RUN_SERVER_PREFLIGHT_H

#include <stdbool.h>

#include "base/error.h"
#include "run/node/context.h"

/* As server_validate(), and what would go wrong later, or is doubtful: before a server is started for the first time. */
int server_foresee(struct context *ctx, struct error *err);
/* After a server has ended while it was starting: whether it was for its options. */
bool options_refused(struct context *ctx, struct error *err);
int supervisor_foresee(struct context *ctx, struct error *err); /* somebody else starts it, too */
/* -1: this node is new, and the option file names a data directory with data that is not the parameter's. */
int data_elsewhere(struct context *ctx, struct error *err);

#endif
