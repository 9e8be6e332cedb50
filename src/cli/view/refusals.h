/* refusals.h - the conditions of the commands give-up, rebuild, run-alone and drill. Pure. */
#pragma once

#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"

/* Returns why the unreplicated writes of the node `name` may not be given up, or NULL if they may. The node may have been removed from
 * the cluster. `clean` says whether the CIB shows that it runs nothing. The caller frees. */
char *why_not_give_up(const struct overview *overview, const struct database *database, const char *name, enum tri clean);
/* Returns the epoch record that replaces `record` when its unreplicated writes are given up. It lets other nodes be promoted, and every
 * node takes it for newer. */
struct record record_given_up(const struct record *record);
/* Returns the record that `systole give-up` writes. It also ends a wait for proof, where one has begun or would follow. */
struct record database_given_up(const struct database *database);
/* Returns the missing node that an election without proof waits for; the last primary if none is missing. NULL: no election waits. */
const char *database_awaited(const struct database *database);
/* Returns the first online voting replica whose epoch record is older than `record`, or NULL. It skips a node that is recovering. */
const struct node_view *node_lacking_record(const struct database *database, const struct record *record);
/* Tells whether a node reports that it has diverged or is not provisioned, in any attribute, since they arrive one after another. */
bool node_needs_data(const struct node_view *node);
/* Returns why a node must not be rebuilt now, or NULL. Unless forced, node_needs_data() must hold. There must be a primary, or an active
 * site that has answered positions_gather(). Unless forced, the old primary of an adoption is enough. The caller frees. */
char *why_not_rebuild(const struct overview *overview, const struct database *database, const struct node_view *node, bool forced);
/* Returns why the primary need not or cannot run without replicas now, or NULL. There must be a primary. The caller frees. */
char *why_not_run_alone(const struct overview *overview, const struct database *database);
/* Returns why a failover drill is unsafe now, or NULL. All nodes must be online and without trouble, and the cluster able to lose one. It
 * also refuses durability=async, and a primary that a constraint pins. The caller frees. */
char *why_not_drill(const struct overview *overview, const struct database *database);
