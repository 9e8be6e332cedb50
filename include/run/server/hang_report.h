/* hang_report.h - what a server was doing that hangs and is about to be killed: kept for the morning after, by a process for which nobody waits long. It may hang as
 * well, on the same disk. No statement of a client's is in it, for that may have a password. */
#pragma once

#include "run/node/context.h"

/* Before a server is killed that hangs. Takes a moment, and never longer than two seconds. */
void scene_keep(struct context *ctx, const char *reason);
char *engine_without_statements(const char *status); /* of what InnoDB says of itself; the caller frees */
