/* history.h - the changes of the primary, from whichever server answers. */
#ifndef SYSTOLE_CLI_COMMANDS_HISTORY_H
#define SYSTOLE_CLI_COMMANDS_HISTORY_H

#include <stdint.h>

#include "cli/commands/command.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

int history(const struct request *request, struct overview *overview);
/* What the last change of the primary cost, if that was one to this node; NULL: it was not, or that is not known yet. The caller frees. */
char *history_pause(const struct database *database, const char *to);
/* How long the last fencing of a primary took, as this server knows it; PHASE_UNKNOWN: there was none. */
uint64_t history_fencing(struct context *ctx, struct sql *sql);

#endif
