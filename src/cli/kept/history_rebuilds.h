/* history_rebuilds.h - the rebuilds in `systole history`. Each node publishes its own, because no replica writes to the database. */
#pragma once

#include <libsmartcols.h>

#include "cli/view/overview.h"

/* Prints the rebuilds of a database's nodes, the oldest first. It prints nothing if there are none. */
void history_rebuilds_print(const struct database *database);
/* Returns the table "rebuilds" of the JSON. The caller unrefs it. */
struct libscols_table *history_rebuilds_table(void);
void history_rebuilds_add(struct libscols_table *table, const struct database *database);
