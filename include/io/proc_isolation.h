/* proc_isolation.h - limits what a child can harm: by namespaces in which it can write only to the directories that it is given, and which
 * no other process sees, or by another account. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/error.h"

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

struct unprivileged_call {
	uid_t uid;
	gid_t gid;
	void (*work)(void *data, void *answer); /* must end by a deadline of its own */
	void *data;
	size_t answer_size;
};

/* Runs the work in a guest of that account, which has none of this process's descriptors, and waits for it. The work fills in an answer that is
 * zero at first. The caller must check *ret_answer like any input: its strings may lack their ends. */
[[nodiscard]] int proc_call_unprivileged(const struct unprivileged_call *call, void *ret_answer, struct error *err);
