/* proc_diag.h - what the kernel tells everybody of TCP connections, as ss(8) asks it: for kernels that lend no socket of another process. */
#pragma once

#include <stdint.h>

/* Bytes that the other ends have received, of all connections to this port. 0 also when the kernel does not say. */
uint64_t diag_sent(unsigned int port);
/* Tells whether an IPv4 or IPv6 address is in a list of numeric addresses with blanks between them. */
bool address_is_listed(int family, const void *bytes, const char *addresses);
