/* measure.h - asks the servers for what only the metrics show: replication lag, and how often the primary has changed. */
#pragma once

#include "cli/view/overview.h"
#include "core/report/history.h"

/* Sets the lag of each replica and the database's counters, as far as servers answer within the limit. It stores the source's
 * position in /run, from which later calls tell the lag in seconds. The primary's changes are added to `history`. */
void database_measure(struct database *database, uint64_t limit_ms, struct history *history);
