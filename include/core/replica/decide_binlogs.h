/* decide_binlogs.h - binary logs: who has been away fetches what it lacks from them, and is filled by a copy when they are gone. So no server purges them while
 * a member is missing, up to a limit; a replica neither, for it may be the next primary. Beyond the limit, and while all are there, the
 * server does as its options say. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* Whether the server may purge its binary logs now. STEP_NONE: as it is, or that cannot be told now. */
struct verdict decide_binlogs(const struct config *config, const struct facts *facts);
