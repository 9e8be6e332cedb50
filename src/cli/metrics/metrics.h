/* metrics.h - the overview as metrics for the textfile collector of Prometheus's node_exporter. Pure. */
#ifndef SYSTOLE_CLI_METRICS_METRICS_H
#define SYSTOLE_CLI_METRICS_METRICS_H

#include "cli/view/overview.h"

/* Returns the metrics of the database `name`, or of all if that is NULL, in Prometheus's text format. `overview` is NULL if Pacemaker
 * does not answer. The caller frees. */
char *metrics_text(const struct overview *overview, const char *name);

#endif
