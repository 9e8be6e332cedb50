/* table_checks.h - runs CHECK TABLE on all tables of a scratch server, several at a time. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "run/node/context.h"

typedef void checks_progress(const char *unit, uint64_t done, uint64_t all);
/* Checks in up to `width` further sessions like this one, and fails at the first damaged table. *ret_count is the number of tables. */
[[nodiscard]] int table_checks_run(struct context *session, unsigned int width, checks_progress *show, uint64_t *ret_count,
				   struct error *err);
