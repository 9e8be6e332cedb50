/* archiver_status.h - what this node's archiver has said last. It never touches the archive itself. */
#ifndef SYSTOLE_RUN_NODE_ARCHIVER_STATUS_H
#define SYSTOLE_RUN_NODE_ARCHIVER_STATUS_H

#include <stdbool.h>

#include "base/error.h"
#include "core/archive/archiver_status.h"
#include "run/node/context.h"

/* False: nothing is archived here. */
bool standing_read(const struct context *ctx, struct standing *ret);
int standing_write(const struct context *ctx, const struct standing *standing, struct error *err);

#endif
