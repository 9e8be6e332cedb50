/* tmpdir.h - a temporary directory for one of several servers on a node. A server that starts deletes all temporary tables in its tmpdir,
 * which can crash another server that is using them. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/config/options.h"

/* Returns the resource's own directory below /tmp or /var/tmp, or NULL if the options name another place. The caller frees. */
char *tmpdir_choose(const struct config *config, const struct user_options *options);
/* Makes that directory if it is missing. Fails if another user has the name. */
[[nodiscard]] int tmpdir_make(const struct config *config, const char *path, struct error *err);
