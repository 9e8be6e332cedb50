/* backup.h - writes a backup of a database to a file. */
#ifndef SYSTOLE_CLI_COMMANDS_BACKUP_H
#define SYSTOLE_CLI_COMMANDS_BACKUP_H

#include "cli/job/job.h"

/* Takes a backup from the best node into the file, or to standard output for "-", and replaces *position by its GTIDs.
 * MySQL makes its copy in the directory scratch, or beside the file if that is NULL. */
int backup_take(struct job *job, const char *file, const char *scratch, char **position);

#endif
