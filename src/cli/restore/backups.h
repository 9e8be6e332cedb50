/* backups.h - `systole backup`: into a file, into the archive, by schedule; and verifying one. */
#pragma once

#include "cli/job/job.h"

int backup_command(const struct request *request);
/* Takes a backup into the archive's newest history, and expires nothing. Waits for the archiver, and refuses if it stays behind. */
int backup_into_archive(const struct job_step *step);
