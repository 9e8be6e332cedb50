/* own_files.h - asks the server which files in its data directory are its own. Anybody may have left others there. */
#pragma once

#include "run/node/context.h"

/* Notes which files make up the system tablespace, for the times when no server can be asked. */
void system_files_learn(struct context *ctx);
/* Returns their names in their order, with slashes between them; NULL: the server has never told. The caller frees. */
char *system_files_load(const struct context *ctx);
/* Tells whether the server uses this file, which is named as below the data directory. UNKNOWN: it does not answer. */
enum tri file_is_the_servers(struct context *ctx, const char *file);
