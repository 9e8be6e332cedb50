/* backup_source.h - chooses the node that a backup is taken from. Pure. */
#pragma once

#include "cli/view/overview.h"

/* Chooses the donor of a backup: a healthy voting replica, else a healthy non-voting one without a replication delay, else the primary,
 * else NULL. With a primary, it skips replicas known not to receive. Among equals it prefers the node `here` (may be NULL). */
const struct node_view *backup_source_choose(const struct database *database, const char *here);
