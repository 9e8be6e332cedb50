/* round.h - collects the row changes of consecutive transactions, so that lanes.h can write them as a few large ones. It takes only what
 * it fully understands: rows of plain InnoDB tables, logged with all checks on. Pure. Events are untrusted. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/str.h"
#include "core/binlog/binlog.h"
#include "core/join/table_groups.h"

enum {
	LANES_MAX = 8,
	MEMBER_BYTES_MAX = 256 << 10, /* a larger transaction gains nothing from joining */
};

/* A part of round->bytes. */
struct slice {
	size_t at, length;
};

struct round_table {
	const struct grouped_table *table;
	struct slice map; /* the body of its table map, after the id */
};

/* One row event. As it was logged, its whole body is in round->bytes. */
struct round_change {
	size_t table; /* an index of round->tables */
	size_t part;  /* changes of different parts of a table share no row: see net_changes.h */
	unsigned int type;
	struct slice shape; /* all between the flags and the rows: which columns they have, and their partition */
	struct slice rows;
	struct slice new_row; /* follows the rows: the second image of an update that net_changes.h has made */
};

/* What a lane needs of the transaction whose GTID it carries: the bodies of these events. Only MySQL has a BEGIN. */
struct round_member {
	struct binlog_gtid gtid;
	uint32_t time_s;
	struct slice numbering, begin, xid;
};

/* Zeroed at first, but for `groups`. All of its transactions are of one piece. */
struct round {
	const struct table_groups *groups;
	struct strbuf bytes;
	struct round_table *tables;
	struct round_change *changes;
	size_t table_count, change_count, change_room;
	struct round_member last_members[LANES_MAX]; /* member number N is at N % LANES_MAX */
	size_t member_count;
	uint64_t first_clock; /* MySQL's sequence_number of the first */
	bool checksums;
	uint32_t writer; /* the server's id in the piece */
};

/* A transaction that is being offered to a round. */
struct round_offer {
	struct round *round;
	struct round_member member;
	size_t bytes_before, tables_before, changes_before;
	struct table_id {
		uint64_t id;
		size_t table; /* an index of round->tables; SIZE_MAX: its rows are left out */
	} * ids;
	size_t id_count;
	bool is_refused;
};

/* Begins to offer the transaction that `binlog` has read last. */
struct round_offer round_offer_begin(struct round *round, const struct binlog *binlog);
/* Adds its next event, which is not compressed. `is_omitted`: that maps a table whose rows are to be left out. */
void round_offer_event(struct round_offer *offer, const struct binlog_event *event, bool is_omitted);
/* Tells whether the round has taken the transaction. If not, the round is as it was before. */
bool round_offer_end(struct round_offer *offer);

/* Appends a change, which the caller fills. */
struct round_change *round_change_add(struct round *round);
bool round_is_full(const struct round *round);
/* Forgets all transactions. The round can be used again. */
void round_clear(struct round *round);
