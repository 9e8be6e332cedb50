/* backup.h - writes a backup of a database to a file. */
#ifndef SYSTOLE_CLI_COMMANDS_BACKUP_H
#define SYSTOLE_CLI_COMMANDS_BACKUP_H

#include "cli/job/job.h"

/* Takes a backup from the best donor into a new file, or to standard output for "-", reports it, and replaces *position by its GTIDs.
 * Refuses an existing file, one that others could read, and a terminal. MySQL makes its copy in `scratch`; NULL: beside the file. */
int backup_take(struct job *job, const char *file, const char *scratch, char **position);

#endif
