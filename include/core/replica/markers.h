/* markers.h - rule 19 of the protocol: whether a node has the history of its primary, which positions cannot show. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/binlog/gtid.h"
#include "core/facts/facts.h"

/* Reasons in the table systole.mark. A promotion writes the first two rows in one transaction. */
#define MARKER_PROMOTION "promotion"
#define MARKER_GTID "gtid "	    /* and the first GTID after the position at which the epoch begins */
#define MARKER_UNPROVED " unproved" /* ends that row after an election without proof */

struct marker {
	uint64_t id, epoch, at_s;
	const char *reason;
};

/* The newest rows of that table, the newest first. */
struct markers {
	struct marker *rows;
	size_t count;
};

/* Returns the reason of a promotion's second row. The caller frees. */
char *marker_reason(const struct server_facts *server, bool unproved);
bool marker_is_unproved(const char *reason);
/* Returns the last epoch that began without proof, or 0. */
uint64_t markers_unproved_epoch(const struct markers *markers);
/* Says how a server's markers contradict the primary's, or returns NULL. Its position was read before its markers. The caller frees. */
char *markers_mismatch(const struct server_facts *server, const struct markers *own, const struct markers *primary);

/* A replica that receives nothing for so long has got all that it will get. */
#define TARGET_IDLE_MS 20000

/* A position that the primary had, and that this node has not reached since. */
struct target {
	struct gtid_set *position;
	struct gtid_set *held; /* by this node at that time */
	uint64_t age_ms;
};

/* Says which GTIDs of the target MySQL's replication has passed over, or returns NULL. The caller frees. */
char *target_gap(const struct server_facts *server, const struct peer_facts *primary, const struct target *target);
