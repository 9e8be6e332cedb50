/* guard_local.h - stops what a packet filter cannot stop on a suspended primary: clients on the unix socket, and commits that wait for no
 * replica, such as those of events with durability=async. It changes no variable of the server. */
#pragma once

#include "core/health/decide_guard.h"
#include "run/node/context.h"
#include "run/node/local.h"

struct guard_local {
	struct sql *lock;      /* the session that holds the global read lock */
	unsigned int closings; /* how often the connections of the socket were closed */
};

/* Carries out the action, and is called at every look. Fails while a commit could succeed, or the socket could not be closed. */
[[nodiscard]] int guard_local_apply(struct guard_local *local, struct context *ctx, const struct proc *server, const struct record *record,
				    enum guard_local_action action, struct error *err);
/* Releases the lock. The socket gets its name back when the packet filter is removed. */
void guard_local_end(struct guard_local *local);
