/* retention.h - what the archive no longer needs. It removes only files that Systole has written, in the histories of the
 * archive's owner. */
#ifndef SYSTOLE_RUN_ARCHIVE_RETENTION_H
#define SYSTOLE_RUN_ARCHIVE_RETENTION_H

#include <stdint.h>

#include "base/error.h"
#include "run/archive/archive.h"

/* Destructive: removes old backups, and then the pieces and histories that lie before all that stay. The newest `kept` backups stay. So does
 * the first one of each day and history, as far back as `kept` nightly backups would reach. 0: nothing is removed. *ret_removed: backups. */
int retention_apply(const struct archive *archive, uint64_t kept, uint64_t *ret_removed, struct error *err);

#endif
