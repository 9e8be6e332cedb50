/* spare.h - how many processors and how much memory a backup, a restore or a copy may use on this machine. It reserves nothing. */
#pragma once

#include <stdint.h>

struct spare {
	/* Those that this process may run on, within the quota of its control groups. At least 1. Work beside a server that has clients
	 * takes half of them. */
	unsigned int processors;
	/* Half of the memory that is available now, within the limits of this process's control groups. The other half is left to the
	 * page cache and to a server whose buffer pool is still filling. 0: it cannot be told. */
	uint64_t memory_bytes;
};

/* Measures this machine. */
struct spare spare_measure(void);
/* Does the same with /proc and /sys below another root, for tests. */
struct spare spare_measure_below(const char *root);
