/* joining.h - decides which transactions of a replay are joined, and asks the scratch server what that must know of its tables. */
#pragma once

#include "core/join/round.h"
#include "run/restore/inspection.h"

struct joining {
	size_t lanes; /* 0: nothing is joined */
	struct table_groups groups;
	bool knows_tables; /* no transaction since `groups` was read can have changed a definition */
	uint64_t streak;   /* how many transactions in a row might be joined */
	uint64_t missed;   /* how many were not, since the last that may have changed a definition */
	struct round round;
};

/* Prepares a zeroed `joining`. Nothing is joined on a server that is set to pass over errors, or to fire triggers for logged rows. */
[[nodiscard]] int joining_begin(struct joining *joining, struct context *session, struct error *err);
/* Notes the next transaction of the replay. */
void joining_follow(struct joining *joining, const struct traits *traits);
/* Tells whether it now pays to wait until the server has applied everything, and to call joining_read_tables(). */
bool joining_wants_tables(const struct joining *joining);
[[nodiscard]] int joining_read_tables(struct joining *joining, struct context *session, struct error *err);
/* Tells whether the round has taken the transaction that was read last from a piece, without the rows that are left out. */
bool joining_take(struct joining *joining, const struct opened_piece *piece, const struct omitting *omitting);
void joining_clear(struct joining *joining);
