/* bars.h - why Pacemaker keeps the database off a node, or does not promote it there: bans, location rules and fail counts.
 * The constraints of Systole's own commands are left out, because those commands have their own messages. */
#pragma once

#include <stdint.h>

#include "cli/view/overview.h"

/* Adds the bars that hold at the time `now_s` to each online node of a database. Read the nodes' attributes first.
 * Without `pcs`, a cure that needs a shell of Pacemaker is one of crmsh. */
void bars_read(const struct overview *overview, struct database *database, uint64_t now_s, bool pcs);
