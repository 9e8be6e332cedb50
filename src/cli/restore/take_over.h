/* take_over.h - `systole backup --take-over`: this cluster becomes the owner of an archive that another one has written. */
#pragma once

#include "cli/job/job.h"

/* Adds the step that makes this cluster the archive's owner, unless it is, and makes the job ask. Refuses as archive_examine() does. */
int take_over_add(struct job *job);
