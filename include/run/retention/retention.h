/* retention.h - removes what the archive no longer needs. It removes only files that Systole has written, in the histories of the
 * archive's owner. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "run/archive/archive.h"

/* Removes old backups, as decide_retention() chooses them, and then the pieces and histories that precede all remaining ones. Destructive.
 * Histories before archive->owned_from stay, and with both `kept` and the age kept_s 0, or without an owner everything does. It fails before any removal if a backup
 * is of another database or unreadable. *ret_removed counts the backups. */
[[nodiscard]] int retention_apply(const struct archive *archive, uint64_t kept, uint64_t kept_s, uint64_t *ret_removed, struct error *err);
