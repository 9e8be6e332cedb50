/* relay.h - the relay log of MariaDB's server. After a restart the server does not know what it has received, and drops the files as soon
 * as it replicates by GTID again; but a transaction in them may be the only copy of one that was acknowledged. So they are read here. */
#pragma once

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "run/node/context.h"

/* What the relay log holds; NULL: that is not known, or not yet: of a large one each call reads on, for half of the action's time.
 * False: the server's own word must do, for it knows. */
bool relay_received(struct context *ctx, struct gtid_set **ret_received);

/* Starts the applier where the first transaction begins that `executed` lacks, so that the server keeps the files. The receiver is stopped. */
[[nodiscard]] int relay_apply(struct context *ctx, const struct gtid_set *executed, struct error *err);
