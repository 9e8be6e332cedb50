/* state_word.h - the node attribute db-state, whose words are released. Pure. */
#ifndef SYSTOLE_CORE_REPORT_STATE_WORD_H
#define SYSTOLE_CORE_REPORT_STATE_WORD_H

#include <stdbool.h>
#include <stdint.h>

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/verdict.h"

/* What crm_mon shows of a node, from a recurring monitor's verdict: only what lasts; "": nothing worth a word. */
const char *state_word(const struct facts *facts, const struct verdict *verdict);
/* Of such a word: what the node holds, if anything, is not what the primary holds, and it acknowledges nothing. */
bool state_is_diverged(const char *word);
/* Whether a failover may rely on this node: it receives, and could hand over what it has. */
bool replica_counts(const struct config *config, const struct facts *facts, const struct verdict *verdict);
/* That holds for one epoch and one number of voters: both as one number. */
uint64_t counts_stamp(uint64_t promised, const struct record *record);

#endif
