/* proc_diag.h - what the kernel tells everybody of TCP connections, as ss(8) asks it: for kernels that lend no socket of another process. */
#ifndef SYSTOLE_IO_PROC_DIAG_H
#define SYSTOLE_IO_PROC_DIAG_H

#include <stdint.h>

/* Bytes that the other ends have received, of all connections to this port. 0 also when the kernel does not say. */
uint64_t diag_sent(unsigned int port);

#endif
