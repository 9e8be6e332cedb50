/* proc_listeners.h - finds all the places at which a process waits for connections. It only reads /proc. Process 0 has none. */
#pragma once

#include <sys/types.h>

#include "io/files.h"

/* Appends the TCP ports, as numbers. A port with several addresses comes several times. */
void proc_list_ports(pid_t pid, struct names *ports);
/* Appends the names of the unix sockets, as the process has given them: a rename does not show. */
void proc_list_sockets(pid_t pid, struct names *paths);
