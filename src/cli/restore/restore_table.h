/* restore_table.h - `systole restore --table`: puts a table of an earlier time beside the present one. */
#ifndef SYSTOLE_CLI_RESTORE_RESTORE_TABLE_H
#define SYSTOLE_CLI_RESTORE_RESTORE_TABLE_H

#include "cli/job/job.h"

int restore_table(struct job *job);

#endif
