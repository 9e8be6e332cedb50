/* engines.h - finds a server's tables without transactions. It changes nothing. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* Gives their names, and for each an indented line of SQL that converts it. Both are NULL if there are none. The caller frees. */
[[nodiscard]] int engines_read(struct context *ctx, struct sql *sql, char **ret_names, char **ret_statements, struct error *err);
