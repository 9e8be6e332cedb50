/* initialise.h - the beginning of a data directory. What is not whole yet is made in a directory of its own, and moved into place once it is: of what stands in
 * the data directory itself nothing is ever deleted, for somebody may have restored a backup there since. */
#pragma once

#include <sys/types.h>

#include "base/error.h"
#include "run/node/context.h"

/* For what is made beside the data directory's contents. */
/* An empty OWN_UNFINISHED for the server's user. Destructive: one that is there is removed. */
[[nodiscard]] int unfinished_make(const struct context *ctx, uid_t uid, gid_t gid, struct error *err);
/* Binary logs of older data, outside of the data directory, are no part of the new. They stay. */
[[nodiscard]] int old_binlogs_unlist(struct context *ctx, struct error *err);

/* What is made, is made beside and moved into the data directory when it is whole. */
[[nodiscard]] int server_initialise(struct context *ctx, struct error *err);
/* -1: half a copy was there, and somebody has put other data in its place: it must not be taken for that, nor given up as such. */
[[nodiscard]] int datadir_judge(const struct context *ctx, struct error *err);
/* Closes the root account of a server that we have initialised; nothing on any other. */
[[nodiscard]] int server_secure(struct context *ctx, struct error *err);
