/* batches.h - applies a plan's transactions in batches. While the server applies one, the next is fetched, so the relay log has two at most. */
#pragma once

#include "run/provision/scratch_server.h"
#include "run/restore/replay.h"

/* Applies the plan on the running scratch server, from the checkpoint if there is one, and drops the tables that the user leaves out. A
 * transaction or a piece that it cannot get past goes into *ret_failure, and the data before that is sound. */
[[nodiscard]] int batches_apply(struct replay *replay, const struct scratch_server *scratch, struct context *session,
				struct error *ret_failure, struct error *err);
