/* first_start.h - the first start of a database. No monitor speaks before data directories and copies are made, and that may take minutes: the mistakes that can
 * be seen without a server are said at once. Nothing here keeps it from starting. */
#ifndef SYSTOLE_RUN_ACTION_FIRST_START_H
#define SYSTOLE_RUN_ACTION_FIRST_START_H

#include "run/node/context.h"

/* Before a start, and after a stop. */
void first_foresee(struct context *ctx);
void first_forget(struct context *ctx);
/* Tells the nodes that start for the first time that they need not wait for this witness. */
void first_greet(struct context *ctx);

#endif
