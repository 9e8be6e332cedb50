/* server_watch.h - looks at the local server while no monitor runs, as in maintenance mode. It changes nothing on the server. */
#pragma once

#include <sys/types.h>

#include "run/node/context.h"

/* Starts a process for one look, unless a monitor has run lately. That process:
 *  1. notes for the health endpoint whether clients should be sent here. The endpoint has no password, and cannot ask the server;
 *  2. marks a replica as diverged if it has a replication filter. A filter that was removed leaves no trace on the server.
 * The caller is resident, and keeps *child, which is 0 at first. */
void server_watch(struct context *ctx, pid_t *child);
