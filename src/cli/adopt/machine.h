/* machine.h - what an adoption does on machines, by scripts for sh: here, or over ssh. The old primary's need not have Systole. */
#ifndef SYSTOLE_CLI_ADOPT_MACHINE_H
#define SYSTOLE_CLI_ADOPT_MACHINE_H

#include "base/error.h"
#include "cli/upkeep/job.h"
#include "cli/view/overview.h"
#include "core/config/config.h"
#include "core/setup/adopt.h"

/* Fills server->machine, where that is this one or --ssh was given. Changes nothing. address: may be NULL. */
void machine_look(const struct job *job, const struct config *config, const char *address, struct adopt_server *server);
/* `systole adopt --node`, which that runs on a node: whether the agent could start a server here, and which. Returns an exit status. */
int machine_tell(const struct database *database);

/* Ends Keepalived there, if that has it. 0: the address was seen to be gone. */
int machine_take_address(const struct adopt_server *server, const char *address, struct error *err);
/* prefix: its length; NULL: that of the network in which it lies. */
int machine_give_address(const struct adopt_server *server, const char *address, const char *prefix, struct error *err);
/* Of a node on which Pacemaker runs no instance: masks the system's units, and shuts down the server in the resource's data directory. */
int machine_stop_server(const struct config *config, const char *node, struct error *err);

#endif
