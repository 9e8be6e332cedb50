/* difference.h - compares a replica with its primary, and says how the two differ. It only looks: decide_join.h says what is done about a
 * difference, and standing.h what the replica may do meanwhile. Pure. */
#pragma once

#include <stdint.h>

#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"

enum difference_kind {
	DIFFERENCE_UNKNOWN = 0, /* the two could not be compared */
	DIFFERENCE_NONE,
	DIFFERENCE_FOREIGN,    /* the replica's data is of another database, or has no identity */
	DIFFERENCE_OTHER_SITE, /* the other site has another database than this cluster */
	DIFFERENCE_ROWS,       /* the applier has stopped at a row or a table that is not as it was on the primary */
	DIFFERENCE_SCHEMAS,    /* the replica has schemas, but no GTID */
	DIFFERENCE_ERRANT,     /* it has a transaction that the primary lacks */
	DIFFERENCE_HISTORY,    /* the positions fit, but it has other epoch markers, or a gap */
	DIFFERENCE_UNSENT,     /* it is connected, and lacks transactions that are in none of the primary's binary logs */
	DIFFERENCE_PURGED,     /* it cannot connect, because the primary has purged the binary logs that it needs */
};

#define EVIDENCE_MAX 400

struct difference {
	enum difference_kind kind;
	bool may_pass; /* a commit that is under way looks the same, so it counts only once it has lasted */
	bool may_be_hidden; /* of DIFFERENCE_NONE: the positions do not fit, but a commit or a transfer under way would explain that */
	char evidence[EVIDENCE_MAX];
};

/* Makes all the comparisons below that the facts allow, and returns the first difference. The result is DIFFERENCE_NONE only if the primary
 * has told its position. */
struct difference difference_find(const struct config *config, const struct facts *facts);
/* Returns the server that a replica is compared with: the primary, or else the other site if this one is its standby. NULL: none. */
const struct peer_facts *difference_reference(const struct facts *facts);

/* The single comparisons. Each returns its own kind, or DIFFERENCE_NONE. `held` is server_held(), and `primary` may be the other site. */
struct difference difference_of_database(const struct facts *facts, const struct peer_facts *primary);
struct difference difference_of_schemas(const struct facts *facts, const struct peer_facts *primary);
struct difference difference_of_position(const struct facts *facts, const struct peer_facts *primary, const struct gtid_set *held);
struct difference difference_of_history(const struct facts *facts);
struct difference difference_of_unsent(const struct facts *facts, const struct peer_facts *primary, const struct gtid_set *held);
struct difference difference_of_purged(const struct facts *facts, const struct peer_facts *source, const struct gtid_set *held);
/* Words an applier's error as a difference, whatever the error is. */
struct difference difference_of_error(const struct facts *facts, const struct peer_facts *primary);

/* Whether what a server has more than the primary can only be commits that have not ended there: they are sent before they are
 * counted as executed. missing: as gtid_set_missing() says it. */
bool missing_is_under_way(const char *missing, const struct peer_facts *primary);
/* Of "error 1062: Duplicate entry ..."; 0: none. */
uint64_t error_number(const char *text);
/* Tells whether an applier's error says that the replica's data is not what its source's was. */
bool error_shows_divergence(const char *error);
/* Tells whether a replica lacks a change that its source could not log, or has applied only a part of one. No GTID shows that. */
bool server_met_incident(const struct server_facts *server);
/* Tells whether an applier has an error, and cannot go on for it. One that has come to the torn end of an old relay log has applied all that
 * is there, and may follow another source. */
bool server_is_broken(const struct server_facts *server);
/* Tells whether both replication threads work for this source, or the receiver is connecting to it. */
bool replicates_from(const struct facts *facts, const struct peer_facts *source);
/* Since this epoch began: what it holds was compared with what the primary holds, when it promised it. */
bool follows(const struct facts *facts, const struct peer_facts *primary, const struct peer_facts *source);
/* A leaf's source must have what the leaf has, and what comes next; else it would be refused there. */
bool source_serves(const struct facts *facts, const struct peer_facts *source, const struct gtid_set *held);
