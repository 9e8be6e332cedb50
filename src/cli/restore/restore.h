/* restore.h - `systole restore`: a backup, and the archive up to a moment, become the data of a server beside the cluster, of one node, or of all. */
#ifndef SYSTOLE_CLI_RESTORE_RESTORE_H
#define SYSTOLE_CLI_RESTORE_RESTORE_H

#include "cli/job/job.h"

int restore_command(struct job *job);

#endif
