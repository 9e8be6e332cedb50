/* proc_unit.h - what the distribution's unit of systemd would give the server. A server that cannot have it starts all the same. */
#pragma once

#include <sys/types.h>

#include "base/error.h"

/* Moves a process into the new unit NAME-PID.scope, and returns when it is seen there. */
[[nodiscard]] int unit_scope_make(const char *name, pid_t pid, struct error *err);

/* Between fork and exec, as root: ProtectSystem and ProtectHome. Each list ends with NULL. False: not all of it was done. */
bool unit_protect(const char *const *read_only, const char *const *hidden);
/* Between fork and exec, after a change of user with PR_SET_KEEPCAPS: of root's capabilities the program gets CAP_IPC_LOCK alone. */
void unit_allow_memory_locks(void);
