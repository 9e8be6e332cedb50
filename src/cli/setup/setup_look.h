/* setup_look.h - what `systole setup` finds out on the nodes before it changes any. With ssh it looks at all of them, else at this one. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_LOOK_H
#define SYSTOLE_CLI_SETUP_SETUP_LOOK_H

#include <stdbool.h>

#include "base/error.h"
#include "core/setup/setup.h"

/* They can be reached. bare: and a new cluster can be made of them, without the loss of another. */
int look_at_nodes(const struct setup *setup, bool ssh, bool bare, struct error *err);
/* Each fencing device on the network answers each node that would have to use it, and each node has the watchdog that is wanted. */
int look_at_devices(const struct setup *setup, bool ssh, struct error *err);
/* Prints the servers of the system that run with somebody's data, and would be stopped; *ret_found: there are any. */
int look_at_servers(const struct setup *setup, bool ssh, bool *ret_found, struct error *err);

#endif
