/* machine.h - finds out what an adoption must know of a machine. It changes nothing, and the old primary's need not have Systole. */
#pragma once

#include "cli/job/job.h"
#include "core/setup/adopt.h"

/* Fills server->machine, if that is this machine or --ssh was given. address is the virtual IP, or NULL. */
void machine_look(const struct job *job, const struct config *config, const char *address, struct adopt_server *server);
/* Prints, for `systole adopt --node`, the server_id, free space and version of the server here, or why it cannot start. Returns 0. */
int machine_describe(struct job *job);
