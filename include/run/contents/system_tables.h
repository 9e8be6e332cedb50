/* system_tables.h - runs mariadb-upgrade when the server is of a newer series than its system tables, as the system's service would. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Starts it in the background if it is due. That closes the connections. A failure is kept in NOTE_UPGRADE_FAILURE, and is tried again. */
void system_tables_tend(struct context *ctx, const struct facts *facts);
