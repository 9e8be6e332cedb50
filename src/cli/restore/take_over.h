/* take_over.h - `systole backup --take-over`: this cluster becomes the owner of an archive that another one has written. */
#ifndef SYSTOLE_CLI_RESTORE_TAKE_OVER_H
#define SYSTOLE_CLI_RESTORE_TAKE_OVER_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

/* Checks, says what it will do, asks, and changes the owner. Returns an exit status, which is 0 also if the cluster is the owner already. */
int archive_take_over(const struct request *request, const struct database *database);

#endif
