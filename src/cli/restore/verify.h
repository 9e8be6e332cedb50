/* verify.h - proves a backup by restoring it, and notes the result in the archive. */
#pragma once

#include "cli/job/job.h"

/* Runs `systole backup --verify`, after job_begin(). */
int verify_command(struct job *job);
/* Verifies the newest backup, if that is due and there is ample room. The archive gets the result, or why there is none. */
int verify_if_due(const struct job_step *step);
