/* reader.h - the server's own backup program, which reads the files of a running server. */
#ifndef SYSTOLE_RUN_PROVISION_READER_H
#define SYSTOLE_RUN_PROVISION_READER_H

#include "base/error.h"
#include "io/proc.h"
#include "run/node/context.h"

/* The files of this node, as its backup program streams them to the writer. notes: a directory which is made, and in which that program
 * says where the copy was taken; NULL: not asked for. */
int files_read(struct context *ctx, const char *notes, const struct proc_helper *writer, struct error *err);

#endif
