/* outage.h - whether clients can write on the primary. The headline, the exit status, `systole check` and the metrics go by it. Pure. */
#pragma once

#include "cli/view/overview.h"

/* Tells whether the primary reports that its commits are blocked, because too few replicas acknowledge them. */
bool primary_waits_for_replicas(const struct node_view *primary);
/* Returns why clients cannot write although there is a primary, without a full stop. Returns NULL if they can, or there is no primary. The
 * caller frees. */
char *why_not_serving(const struct overview *overview, const struct database *database);
/* Tells whether clients can write: there is a primary, with quorum, and why_not_serving() finds nothing. */
bool database_is_served(const struct overview *overview, const struct database *database);
/* Returns a sentence on the first replica whose distance does not shrink, without a full stop, or NULL. The caller frees. */
char *why_not_catching_up(const struct database *database);
/* Tells whether nodes have tried the virtual IP, and none has ever reached a primary there. That may be their routes' fault. */
bool virtual_ip_is_unproved(const struct database *database);
/* Tells whether a replica sees the primary commit nothing, and roll back every write. Healthy clients can cause that, so it is no outage. */
bool primary_rolls_back_writes(const struct database *database);
/* Returns a sentence on the action of another resource that has run for longest, or NULL if none has for seconds. Pacemaker begins no
 * failover before its end. The caller frees. */
char *awaited_action_text(const struct overview *overview, const struct database *database, int64_t now);
