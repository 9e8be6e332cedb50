/* first_start.h - the first start of a database. No monitor speaks before data directories and copies are made, and that may take minutes: the mistakes that can
 * be seen without a server are said at once. Nothing here keeps it from starting. */
#pragma once

#include "core/facts/verdict.h"
#include "run/node/context.h"

/* Before a start, and after a stop. */
void first_foresee(struct context *ctx);
void first_forget(struct context *ctx);
/* Tells the nodes that start for the first time that they need not wait for this witness. */
void first_greet(struct context *ctx);

/* Checks this host for validate-all, and by hand also Pacemaker's configuration. The result names all that is wrong. */
struct verdict first_validate(struct context *ctx);
/* For a monitor that has found no server. If it is a probe, and Pacemaker is not going to start anything, db-problem says why. */
void first_probe_explain(struct context *ctx);
/* Returns the result of a failed start. On a node that never had a primary, it also names what would have failed next. */
struct verdict first_failure_explain(struct context *ctx, struct verdict failure);
