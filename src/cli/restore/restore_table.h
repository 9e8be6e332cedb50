/* restore_table.h - `systole restore --table`: puts a table of an earlier time beside the present one. */
#pragma once

#include "cli/job/job.h"

int restore_table(struct job *job);
