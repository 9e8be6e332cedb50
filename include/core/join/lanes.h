/* lanes.h - writes a round as a few transactions for a relay log. Each is a lane: one statement with all rows of some groups of tables,
 * or parts of tables. Within those the rows keep their order. Lanes share no row, so a server's appliers take them at once. They carry
 * the GTIDs of the round's last transactions. Pure. */
#pragma once

#include "core/join/round.h"

struct lanes {
	struct lane {
		struct binlog_gtid gtid;
		struct strbuf events;
	} items[LANES_MAX];
	size_t count;
};

/* Returns up to `most` lanes, and at least one unless the round is empty. The caller clears.
 * MariaDB must not apply them optimistically, and tells a round from the next by its `serial`. */
struct lanes lanes_make(const struct round *round, size_t most, uint32_t serial);
void lanes_clear(struct lanes *lanes);
