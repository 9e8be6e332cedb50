/* backups.h - `systole backup`: into a file, into the archive, by schedule; and trying one. Each returns an exit status. */
#ifndef SYSTOLE_CLI_RESTORE_BACKUPS_H
#define SYSTOLE_CLI_RESTORE_BACKUPS_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"

int backup_command(const struct request *request, struct overview *overview);
/* Adds a backup to the archive, and removes nothing. rate: of --rate, or NULL. Returns an exit status. */
int backup_into_archive(const char *rate, struct database *database);

#endif
