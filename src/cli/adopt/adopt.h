/* adopt.h - `systole adopt`: a database that runs comes under Systole, with one short pause of its writes. */
#ifndef SYSTOLE_CLI_ADOPT_ADOPT_H
#define SYSTOLE_CLI_ADOPT_ADOPT_H

#include "cli/job/job.h"

int adopt_command(struct job *job);

#endif
