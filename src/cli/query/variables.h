/* variables.h - reads the global variables of running servers, compares them, and judges passwords by the policy in them. It changes nothing. */
#pragma once

#include "base/error.h"
#include "cli/query/settings.h"
#include "core/config/credentials.h"
#include "io/sql.h"
#include "run/node/context.h"

/* Reads a server's global variables that should be equal on all nodes, with the effect of its time zones, and its plugins. Variables that
 * the resource's parameters set for a role are left out. An empty answer is an error. */
[[nodiscard]] int variables_read(struct context *ctx, struct sql *sql, struct settings *ret, struct error *err);
/* Describes in one line the variables that differ between two servers: either those that affect clients, or the others. Returns NULL if
 * there are none. The caller frees. */
char *variables_differing(const char *source, const struct settings *its, const char *target, const struct settings *own,
			  bool affecting_clients);
/* Returns which length or count rule of validate_password an account's password breaks, or NULL. It skips root. The caller frees. */
char *why_not_accept_passwords(const struct settings *variables, const struct credentials *credentials);
