/* force_quorum_server.h - what `systole force-quorum` asks of this node's server and files. All but the last need job_context(). */
#pragma once

#include "cli/job/job.h"

/* Prints what each survivor has. Refuses if this node's data could never be promoted. */
int survivors_print(struct job *job, const char *self);
/* Has the server apply all that it has received, and returns its position then, which the caller frees. It waits without a limit, because a
 * promotion that had to would time out. */
int survivor_apply_relay_log(struct job *job, struct gtid_set **ret_position);
/* Reads the newest epoch of which this node's data has a marker. */
int survivor_data_epoch(struct job *job, uint64_t *ret_epoch);
/* Waits until this node's agent counts that many instances. */
int survivor_await_instances(struct job *job, uint64_t instances);
/* Writes the row of systole.mark that lost_ask() looks for. This node must be the primary. */
int survivor_mark(struct job *job);
/* Is `systole force-quorum --check`: fails with exit status 3 if this node was declared lost. It needs no Pacemaker. */
int lost_node_check(struct job *job);
