/* metrics.h - what `systole` knows, as Prometheus reads it from a file of its node_exporter. Pure. */
#ifndef SYSTOLE_CLI_VIEW_METRICS_H
#define SYSTOLE_CLI_VIEW_METRICS_H

#include "cli/view/overview.h"

/* name: of one database; NULL: all. The caller frees. overview: NULL where Pacemaker does not answer. */
char *metrics_text(const struct overview *overview, const char *name);

#endif
