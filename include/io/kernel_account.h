/* kernel_account.h - gives up root before a process reads what a stranger sends. A process that is not root stays what it is. */
#pragma once

#include <sys/types.h>

#include "base/error.h"

#define NOBODY_ID 65534 /* the kernel's, as a user and as a group */

/* Makes this process one of that account, for good. It keeps what it has open, and still ends with its parent if it did before. */
[[nodiscard]] int kernel_become(uid_t uid, gid_t gid, struct error *err);
/* The same, and it can read the same files, but its sockets are of the group NOBODY_ID. That tells them from the account's own. */
[[nodiscard]] int kernel_become_guest(uid_t uid, gid_t gid, struct error *err);
[[nodiscard]] int kernel_become_nobody(struct error *err);
