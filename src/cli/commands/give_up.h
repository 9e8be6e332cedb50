/* give_up.h - `systole give-up`: accepts the loss of a dead primary's unreplicated writes. That is one change of the cluster property, so it is
 * whole whatever becomes of the command. Every node that waits for that primary reads it, and they then elect by the usual rules. */
#ifndef SYSTOLE_CLI_COMMANDS_GIVE_UP_H
#define SYSTOLE_CLI_COMMANDS_GIVE_UP_H

#include "cli/job/job.h"

int give_up_command(struct job *job);

#endif
