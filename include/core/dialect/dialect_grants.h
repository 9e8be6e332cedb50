/* dialect_grants.h - what the agent's two accounts may do. */
#pragma once

#include <stddef.h>

#include "core/dialect/dialect.h"

/* The statements that create an account, with {user} {host} {password} {require}; NULL at the end. */
const char *const *dialect_administration_grants(const struct dialect *dialect);
const char *const *dialect_replication_grants(const struct dialect *dialect);
/* The global privileges of such statements that the rows of STATEMENT_GRANTS do not have; NULL: none. The caller frees. */
char *grants_missing(const char *const *wanted, char *const *shown, size_t count);
