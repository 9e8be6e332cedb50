/* backup_place.h - the directory in which a backup of MySQL has its copy of the data. It does not outlive the backup, however that ends.
 * Both calls are for the holder of ctx->backup_lock. */
#pragma once

#include <sys/types.h>

#include "base/error.h"
#include "run/node/context.h"

/* A new one below `place`, for the server's user; NULL: there is none. The caller frees. */
char *backup_place_make(const struct context *ctx, const char *place, uid_t uid, gid_t gid, struct error *err);
/* Returns the bytes in the one that was made last. Any thread may ask. */
uint64_t backup_place_bytes(const struct context *ctx);
/* Returns the room that the files below a directory take. */
uint64_t tree_bytes(const char *dir);
/* Destructive: removes the one that was made last, if it is still there. */
[[nodiscard]] int backup_place_remove(const struct context *ctx, struct error *err);
