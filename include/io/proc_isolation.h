/* proc_isolation.h - namespaces in which a program can write only to the directories that it is given. No other process sees them. */
#ifndef SYSTOLE_IO_PROC_ISOLATION_H
#define SYSTOLE_IO_PROC_ISOLATION_H

#include <stdbool.h>

#define ISOLATION_PATHS 4

/* Paths are absolute. Unused entries are NULL. */
struct isolation {
	const char *writable[ISOLATION_PATHS]; /* directories */
	struct substitute {
		const char *path, *by; /* the program finds the file `by` at `path`, if that exists */
	} substitutes[ISOLATION_PATHS];
	bool network; /* the program keeps this machine's network; otherwise it has none */
};

/* Tells whether this process may make namespaces. Root in a container may lack the right. */
bool isolation_is_permitted(void);
/* Isolates the calling process. It allocates nothing, so it may run between fork and exec. On failure errno says why, and the process must end. */
bool isolation_enter(const struct isolation *isolation);

#endif
