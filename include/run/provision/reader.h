/* reader.h - the server's own backup program, which reads the files of a running server. */
#pragma once

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "io/proc.h"
#include "run/node/context.h"

/* Streams the files of this node to the writer, and returns where the copy was taken; NULL on failure. The caller frees. `notes` is a
 * directory that is made anew for the backup program. */
struct gtid_set *files_read(struct context *ctx, const char *notes, const struct proc_helper *writer, struct error *err);
