/* origins.h - in which file an option stands, for sentences. What the options are only the server says: nothing but a name in a sentence rests on this. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/config/options.h"

/* Notes of each option where it stands. */
void origins_find(const struct config *config, struct user_options *options);
/* The lines of all those files that are for the server, without comments. The caller frees. */
char *origins_lines(const struct config *config);
struct words;
/* Appends the paths of the option file and of all that it includes, also of missing ones. */
void origins_list(const struct config *config, struct words *paths);
/* Fails if one of those files has lines that end with CR alone. A server ends a line only at LF, and starts without a word and without
 * the options that it has not seen. */
[[nodiscard]] int origins_check_line_ends(const struct config *config, struct error *err);
