/* ending.h - notes the last transactions of a restore by time, so that a person can see whether it has ended where it should. */
#pragma once

#include "run/archive/plan.h"

enum {
	ENDING_MAX = 5,
};

struct ending {
	struct last_transaction {
		struct gtid_at_time point;
		char words[400];
	} items[ENDING_MAX];
	size_t count;
	bool is_in_doubt; /* the server has not logged when one of them was committed */
};

/* Notes the transaction that was read last from a piece, if it is among the plan's last. `before` is the position in front of it. */
void ending_note(struct ending *ending, const struct plan *plan, const struct gtid_set *before, const struct opened_piece *piece);
