/* replacement.h - empties the place of a node, so that a machine of another name can take it. No data is deleted.
 *
 * The old node leaves before the new one joins, because a fourth node would raise the quorum to three while only two are up. Corosync's
 * options and the number of voters stay as they are meanwhile. So two nodes that are left of three need each other at every step, as they
 * did before, and an old node that returns gives neither of them a majority. Each step can be repeated. */
#pragma once

#include "cli/nodes/membership.h"

#define DESTROY_THERE "Keep %s switched off. It cannot join any more. If it ever starts again, run there: pcs cluster destroy"

/* Sets change->old from --replace, if that names another node. Refuses one that the cluster has never had, and a successor that is a node. */
int replacement_begin(struct job *job, struct membership_change *change);
/* Refuses unless change->old can leave without a change of what a majority is. others_check() must have run. */
int replacement_check(struct job *job, struct membership_change *change);
/* Adds the steps that remove change->old from the cluster, unless its successor is listed already. Refuses unless ssh reaches all nodes. */
int replacement_steps_add(struct job *job, struct membership_change *change);
