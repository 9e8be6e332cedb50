/* history.h - the changes of the primary, from whichever server answers. */
#pragma once

#include "cli/job/request.h"
#include "cli/view/overview.h"

int history_command(const struct request *request, struct overview *overview);
/* Returns a sentence, to be freed, on the last change of primary's write downtime. NULL: unknown, or the change was not to `to`. */
char *history_pause(const struct database *database, const char *to);
