/* history.h - the changes of the primary, from whichever server answers. */
#ifndef SYSTOLE_CLI_COMMANDS_HISTORY_H
#define SYSTOLE_CLI_COMMANDS_HISTORY_H

#include "cli/job/request.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

int history_command(const struct request *request, struct overview *overview);
/* Returns a sentence, to be freed, on the last change of primary's write downtime. NULL: unknown, or the change was not to `to`. */
char *history_pause(const struct database *database, const char *to);
/* Returns the milliseconds that the last fencing of a primary took, by this server's history, or PHASE_UNKNOWN if there was none. */
uint64_t history_fencing(struct context *ctx, struct sql *sql);

#endif
