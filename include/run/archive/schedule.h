/* schedule.h - starts automatic backups. Every archiver offers its node, and `systole backup --if-due` lets one of them go on. */
#pragma once

#include <stdint.h>

#include "run/archive/archive.h"
#include "run/node/context.h"

bool backups_are_automatic(const struct config *config);
/* Tells whether the archive's newest history needs a backup, and for how long it has. */
bool schedule_is_due(const struct config *config, const struct archive *archive, uint64_t *ret_overdue_s);
/* Starts a detached backup if one is `due`, unless one runs here or has failed a short while ago. It does not wait. */
void schedule_tend(struct context *ctx, bool due);
