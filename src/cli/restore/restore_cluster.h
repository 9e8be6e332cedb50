/* restore_cluster.h - takes all nodes back to restored data. Their own is moved aside only when that is ready, and is never removed. */
#pragma once

#include "cli/job/job.h"

int restore_cluster(struct job *job);
/* Runs `systole restore --empty`, which moves this stopped node's data aside. */
int restore_empty(struct job *job);
