/* pages.h - the first half of `systole compare`: has the nodes check their pages now, and waits for them. */
#pragma once

#include "cli/compare/parties.h"
#include "run/node/context.h"

/* Adds what each node finds to the result. A node whose rows are not safe to read is then left out. table: only the files of the tables
 * with this name are needed; NULL: all. */
void pages_await(struct context *ctx, const struct parties *parties, const char *table, struct result *result);
