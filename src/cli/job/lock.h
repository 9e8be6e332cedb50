/* lock.h - the cluster lock, which lets one command at a time change the cluster. It ends with its holder's process or node.
 * No failover looks at it. */
#pragma once

#include "base/error.h"

/* Takes the cluster lock for `command`, or confirms it. Waits up to 15 s for Corosync, but fails at once, naming any other holder.
 * A command that preempts fails only for another that does. */
[[nodiscard]] int lock_take(const char *command, bool preempts, struct error *err);
/* Returns "systole restart is running on node1, as process 7", to be freed. NULL: no other process has the lock, or Corosync is silent. */
char *lock_holder(void);
/* Takes the lock that keeps automatic backups of a database from beginning. Fails if another process has it, or this one has the cluster
 * lock. *ret_automatic is then "is running on node1, as process 7" if that is an automatic backup, else NULL. The caller frees. */
int backup_lock_take(const char *database, bool automatic, char **ret_automatic);
/* Tells whether Corosync names another process that has that lock. */
bool backup_lock_is_held(const char *database);
