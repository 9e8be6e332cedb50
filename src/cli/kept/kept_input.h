/* kept_input.h - takes the old data that a node has kept in the place of a backup. It only reads that directory. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "cli/job/job.h"

/* Tells whether the request's FILE is a directory. */
bool kept_input_is_named(const struct request *request);
/* Checks that it is a data directory which no server uses, and that it goes beside the cluster: as a node's data, it would bring back the
 * difference for which it was replaced. */
[[nodiscard]] int kept_input_open(const struct job *job, uint64_t *ret_bytes, struct error *err);
/* Copies it into `data`, for the server's user. */
[[nodiscard]] int kept_input_copy(const struct job *job, const char *data, uid_t uid, gid_t gid, struct error *err);
