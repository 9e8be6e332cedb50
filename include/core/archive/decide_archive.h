/* decide_archive.h - the archiver's decisions, in the order in which a round needs them. run/archive observes and acts. Pure. */
#pragma once

#include <stdint.h>

#include "core/archive/origin.h"
#include "core/archive/piece.h"
#include "core/binlog/binlog.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"

enum archiver_mode {
	ARCHIVER_OFF = 0, /* this site archives nothing */
	ARCHIVER_PAUSED,  /* the node is neither the primary nor a working replica; its last status stays */
	ARCHIVER_ON,
};
/* Decides whether this node runs an archiver: the writable `primary` does, and a receiving replica that has not diverged and has no worker.
 * Other nodes pause. It is off without the parameter archive, and on a node that replicates from the other site. */
enum archiver_mode decide_archiver_mode(const struct config *config, const struct facts *facts, bool primary);

enum archive_marker {
	MARKER_UNKNOWN = 0,
	MARKER_MISSING,
	MARKER_EMPTY, /* an administrator asks for a new archive */
	MARKER_WRITTEN,
};
struct directory_facts {
	bool primary;
	enum archive_marker marker;
	bool remembered; /* this node has noted before that the directory is an archive */
	bool settled;	 /* the archiver has had its role for longer than archive_within */
};
struct directory_verdict {
	bool create, remember;
};
/* Decides whether to create an archive, and whether the node notes that one is there. Only a primary creates one: if the marker file is
 * empty, or is missing and it remembers no archive, since a lost mount looks the same. A replica assumes one after a while. */
struct directory_verdict decide_archive_directory(const struct directory_facts *facts);

struct access_facts {
	bool primary;
	struct identity own;   /* zeroes while the cluster's identity is unknown, or about to change */
	struct identity owner; /* zeroes if the archive names none */
	bool has_history;
	bool used_before;	/* this node has used the directory as its archive */
	enum tri logs_continue; /* the newest history ends in this node's binary logs; UNKNOWN: not compared yet */
};
enum archive_step {
	ARCHIVE_WAIT = 0,
	ARCHIVE_REFUSE,	      /* report that the archive is not known to be this cluster's */
	ARCHIVE_COMPARE,      /* find out logs_continue, and decide again */
	ARCHIVE_CLAIM,	      /* give an archive without an owner to this cluster */
	ARCHIVE_CHANGE_OWNER, /* the cluster was restored from another database's backup */
	ARCHIVE_APPEND,	      /* archive the primary's new transactions */
	ARCHIVE_SUPPLY,	      /* archive what the primary asks its replicas for */
};
struct access_verdict {
	enum archive_step step;
	bool owns;    /* the archive names this cluster */
	bool reports; /* the archive's backups and progress count for this node's status */
};
/* Decides what this node may do in the archive, from its role and the identities of cluster and archive. */
struct access_verdict decide_archive_access(const struct access_facts *facts);

/* Tells whether a primary's committed transactions may be archived. Its epoch marker must be acknowledged first, because crash recovery commits
 * transactions that no other node may have. */
bool primary_may_archive(enum role role, bool writable, const struct record *record);

/* Tells whether a primary that was just demoted archives its last transactions. All of them must be acknowledged. In a switchover the
 * next primary archives them. */
bool demoted_may_archive(const struct config *config, const struct facts *facts);

struct history_facts {
	bool exists, ended;		 /* the newest history; ended: by a restore */
	bool same_generation;		 /* no RESET MASTER or dump has changed the GTIDs since the history began */
	const struct gtid_set *archived; /* where the history ends */
	const struct gtid_set *executed; /* by this node's server */
};
/* Decides whether the primary needs a new history instead of appending to the newest one. If so, *ret_origin says why. */
bool decide_new_history(const struct history_facts *facts, enum origin *ret_origin);
/* Tells whether a new history may begin now: always the first one or after a restore, else only if the newest one's until_s is more than
 * within_s from now_s. A history that is still being extended is not left, because this primary may not know yet that it was replaced. */
bool history_may_begin(enum origin origin, uint64_t until_s, uint64_t now_s, uint64_t within_s);
/* Tells whether a replica is of the history's generation, and has all transactions up to `wanted`, which the primary asks for. */
bool replica_can_supply(const struct history_facts *facts, const struct gtid_set *wanted);

/* The primary's wait for replicas to archive transactions that it has purged. Zeroes: it does not wait. */
struct supply_wait {
	uint64_t since_ms, piece;
};
/* Records that the primary still waits at this last piece, and tells whether it should accept the gap: after 30 s plus twice within_s. Each
 * new piece restarts the wait. */
bool supply_wait_expires(struct supply_wait *wait, uint64_t piece, uint64_t now_ms, uint64_t within_s);

/* Tells whether a transaction has the sequence number of the history's last one, but is another transaction. MariaDB reuses numbers after a
 * restore, even with the same server id; then the transaction is younger than until_s, up to which the history is complete. */
bool transaction_replaces_tip(const struct binlog_gtid *gtid, uint64_t time_s, const struct piece *tip, uint64_t until_s);

/* How much a round reads of an archive. Each request to a remote costs money. */
enum archive_look {
	LOOK_ARCHIVE = 0, /* its marker and all histories */
	LOOK_HISTORY,	  /* the names in the newest history, and all if those have changed */
	LOOK_NOTHING,
};
struct look_facts {
	bool remote, primary;
	bool settled;	 /* the last round found this cluster's archive up to date, and left nothing to do */
	bool calm;	 /* since then no node has asked for a round, and a replica has heard of no change or failure */
	uint64_t rounds; /* since all was read, with this one */
	size_t names;	 /* in the newest history */
};
enum archive_look decide_archive_look(const struct look_facts *facts);
