/* proc_filter.h - a program that the kernel runs for every packet to a listening socket. It looks at them, and changes nothing. */
#pragma once

#include <stdint.h>

/* Until then it drops the first packet of every connection to one of these addresses, IPv4 or IPv6, with spaces between them; what is none is
 * passed over. Returns its descriptor, which the caller closes; -1: this kernel does not take it. */
int filter_load(const char *addresses, uint64_t until_ms);
