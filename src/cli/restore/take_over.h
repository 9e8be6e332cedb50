/* take_over.h - `systole backup --take-over`: this cluster becomes the owner of an archive that another one has written. */
#ifndef SYSTOLE_CLI_RESTORE_TAKE_OVER_H
#define SYSTOLE_CLI_RESTORE_TAKE_OVER_H

#include "cli/job/job.h"

/* Checks the archive, and adds the step that changes its owner, unless this cluster owns it already. */
int take_over_add(struct job *job);

#endif
