/* decide_reach.h - reaching the best: what the voters have reported in this round, compared with what the candidate holds. */
#pragma once

#include <stdint.h>

#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/election/decide_proof.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* doc/internals/protocol.md, rule 4: STEP_NONE when this node holds all that was reported in its round; else how it gets there, or why it cannot. */
struct verdict decide_reach(const struct config *config, const struct facts *facts, const struct gtid_set *held, uint64_t *ret_reports);
/* doc/internals/protocol.md, rule 5: STEP_NONE, or that the newest record names another as the only one. */
struct verdict decide_bound(const struct config *config, const struct facts *facts);
/* No other node has data: whether this one, which is empty, may be the first of all. STEP_NONE: yes, or it has some. Where there was a
 * database before, its disks are not mounted, and nobody begins anew but an operator. */
struct verdict decide_first(const struct facts *facts);
/* Rule 18: returns what the reports to this candidate prove. */
enum proof proof_reported(const struct config *config, const struct facts *facts);
