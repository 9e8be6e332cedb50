/* archiver_status.h - the local file with the archiver's last status. It never touches the archive itself. */
#pragma once

#include "base/error.h"
#include "core/archive/archiver_status.h"
#include "run/node/context.h"

/* Reads the status that this node's archiver has last written. Returns false if the node archives nothing. */
bool archiver_status_read(const struct context *ctx, struct archiver_status *ret);
[[nodiscard]] int archiver_status_write(const struct context *ctx, const struct archiver_status *status, struct error *err);
