/* state_word.h - what a monitor publishes of its node, all from the node's standing. The words of db-state are released. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/election/decide_score.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/verdict.h"

struct publication {
	const char *word;    /* db-state, which crm_mon shows: only what lasts; "": nothing worth a word */
	bool word_is_urgent; /* it is written even in an election, which each write to the CIB holds up */
	enum tri reads;	     /* db-reads; UNKNOWN: it has none yet */
	enum score score;
	struct unfit unfit; /* why it has no score */
	bool counts;	    /* a failover may rely on this replica: it receives, and could hand over what it has */
};

/* result: what the monitor has found, before any warning. Its code tells whether the server runs, and as what. A replica's message changes
 * nothing here. */
struct publication publication_of(const struct config *config, const struct facts *facts, const struct verdict *result);
/* A replica counts for one epoch and one number of voters. Returns both as one number. */
uint64_t counts_stamp(uint64_t promised, const struct record *record);
