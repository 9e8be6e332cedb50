/* proc_listeners.h - finds all the places at which a process waits for connections. It only reads /proc. */
#ifndef SYSTOLE_IO_PROC_LISTENERS_H
#define SYSTOLE_IO_PROC_LISTENERS_H

#include "io/files.h"
#include "io/proc.h"

/* Appends the TCP ports, as numbers. A port with several addresses comes several times. */
void proc_list_ports(const struct proc *proc, struct names *ports);
/* Appends the names of the unix sockets, as the process has given them: a rename does not show. */
void proc_list_sockets(const struct proc *proc, struct names *paths);

#endif
