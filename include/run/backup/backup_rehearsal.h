/* backup_rehearsal.h - finds beforehand what would forbid a backup or a restore on this node. It changes nothing, and asks no server. */
#pragma once

#include "base/error.h"
#include "run/node/context.h"

/* How the error begins, if the node can take a backup all the same. */
#define RESTORE_WOULD_FAIL "a restore would fail"

/* Fails with the first obstacle. It runs the server's program, and looks at backup_tmpdir, which may hang: no monitor may call it. */
[[nodiscard]] int backup_rehearse(struct context *ctx, struct error *err);
