/* archiver_status.h - what this node's archiver has said last. It never touches the archive itself. */
#ifndef SYSTOLE_RUN_NODE_ARCHIVER_STATUS_H
#define SYSTOLE_RUN_NODE_ARCHIVER_STATUS_H

#include <stdbool.h>

#include "base/error.h"
#include "core/archive/archiver_status.h"
#include "run/node/context.h"

/* False: nothing is archived here. */
bool archiver_status_read(const struct context *ctx, struct archiver_status *ret);
int archiver_status_write(const struct context *ctx, const struct archiver_status *status, struct error *err);

#endif
