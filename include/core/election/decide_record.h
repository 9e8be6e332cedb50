/* decide_record.h - the record (doc/internals/protocol.md, rules 5, 8, 9, 13): which one counts, who has stored it, and what follows from it for everybody. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

struct verdict decide_tell(const struct config *config, const struct facts *facts); /* STEP_NONE: that would not confirm the record */
/* Every action, before its own decision: keep the newest record. STEP_NONE: nothing to do. */
struct verdict decide_keep(const struct config *config, const struct facts *facts);

/* A node that has just lost its instance: waits, within bounds, while the primary lacks acknowledgers and its record may change. */
struct verdict decide_linger(const struct config *config, const struct facts *facts);
/* Rule 7: tells whether clients could read commits on this candidate that an election without it would not find. Until its marker is
 * acknowledged, its record then says `alone`. */
bool promotion_may_bind(const struct config *config, const struct facts *facts, const char *candidate, uint64_t data_epoch);
