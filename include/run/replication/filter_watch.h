/* filter_watch.h - looks for replication filters while no monitor runs, as in maintenance mode. It changes nothing on the server. */
#ifndef SYSTOLE_RUN_REPLICATION_FILTER_WATCH_H
#define SYSTOLE_RUN_REPLICATION_FILTER_WATCH_H

#include <sys/types.h>

#include "run/node/context.h"

/* Starts a process that marks this replica as diverged if it has a filter, unless a monitor has run lately. A filter that was removed leaves
 * no trace on the server. The caller is resident, and keeps *child, which is 0 at first. */
void filter_watch(struct context *ctx, pid_t *child);

#endif
