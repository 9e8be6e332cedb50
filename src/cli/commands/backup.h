/* backup.h - a copy of a database in a file, and back. FILE "-": standard output, or input. */
#ifndef SYSTOLE_CLI_COMMANDS_BACKUP_H
#define SYSTOLE_CLI_COMMANDS_BACKUP_H

#include "cli/view/overview.h"

/* Each returns an exit status. rate: MiB/s, as it was typed; NULL for no limit. */
int backup(struct database *database, const char *file, const char *rate);
int restore(const struct database *database, const char *file);

#endif
