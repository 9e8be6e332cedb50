/* changes.h - the last changes of the primary as metrics. Pure. */
#pragma once

#include "cli/view/overview.h"
#include "core/report/history.h"

/* Returns when each change was, and its write downtime. `histories` has one for each database of the overview. The caller frees. */
char *changes_metric_text(const struct overview *overview, const struct history *histories);
