/* standing.h - what a node is taken for, and what it may do. Pure.
 *
 * A standing answers three questions from the facts: is the node's data the primary's, does it replicate, and does its server work? Each
 * answer has a row of rights, and the node gets the least of its three rows. Its promotion score, its reads, its word in crm_mon and what
 * the other nodes are told all follow from that. None of them depends on what a monitor has repaired, or on the message that it ends with.
 *
 * To teach Systole a new fault, add a value here, its row in standing.c, and the condition that finds it. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/replica/difference.h"

/* The rows in standing.c say what each value of these three means. */
enum data_state {
	DATA_UNKNOWN = 0,
	DATA_EMPTY,
	DATA_INCOMPLETE,
	DATA_UNIDENTIFIED,
	DATA_FOREIGN,
	DATA_OUTDATED,
	DATA_DIVERGED,
	DATA_DAMAGED,
	DATA_DAMAGED_BORNE,
	DATA_FORGETFUL,
	DATA_SUSPECT,
	DATA_DISPUTED,
	DATA_UNSYNCED,
	DATA_SOUND,
	DATA_STATE_COUNT
};

enum link_state {
	LINK_UNKNOWN = 0,
	LINK_BROKEN,
	LINK_FILTERED,
	LINK_STOPPED,
	LINK_CONNECTING,
	LINK_STALLED,
	LINK_LAGGING,
	LINK_FOLLOWS,
	LINK_PRIMARY,
	LINK_STATE_COUNT
};

enum host_state {
	HOST_UNKNOWN = 0,
	HOST_RECOVERING,
	HOST_DOWN,
	HOST_BUSY,
	HOST_DISK_FAULT,
	HOST_ILL,
	HOST_LOCKED,
	HOST_UP,
	HOST_STATE_COUNT
};

struct standing {
	enum data_state data;
	enum link_state link;
	enum host_state host;
	bool not_filled;	     /* it needs a copy of the data, and provisioning has failed or was stopped */
	char evidence[EVIDENCE_MAX]; /* for the state of its data: "errant transaction 7-1-1 is not on the primary node2"; may be empty */
};

/* The values of each right ascend, so that the least of two is the smaller one. */
enum promotion_right {
	PROMOTION_NO = 0,
	PROMOTION_LAST,		/* when no other node can be */
	PROMOTION_AFTER_OTHERS, /* a node that is in sync comes first */
	PROMOTION_YES,
};

enum reads_right {
	READS_NO = 0,
	READS_AS_BEFORE, /* it may go on serving reads, but not begin */
	READS_YES,	 /* within max_lag */
};

/* Rights are a ceiling. The rules of the election, a node's preference and its replication lag may leave it less. */
struct rights {
	enum promotion_right promotion;		    /* while there is a primary, or may be one */
	enum promotion_right promotion_by_election; /* while there is none */
	enum reads_right reads;
	bool counts;   /* a failover may rely on this replica */
	bool archives; /* its binary logs may go into the archive */
};

/* Why a node has no right to be promoted. */
struct objection {
	enum reason cause;
	const char *text; /* is static, or points into the standing */
};

/* What is to become of the note that a node has diverged. */
enum divergence_note {
	DIVERGENCE_NOTE_STAYS = 0, /* as it is, there or not */
	DIVERGENCE_NOTE_WRITE,	   /* with the standing's evidence */
	DIVERGENCE_NOTE_REMOVE,
};

struct standing standing_of(const struct config *config, const struct facts *facts);
struct rights standing_rights(const struct standing *standing);
/* Tells whether the other nodes are told that this one has diverged. They then take no copy or backup from it, and do not wait for it.
 * A damaged replica says so too, because older agents know no other word. */
bool standing_is_diverged(const struct standing *standing);
/* Returns the first of the three states that forbids a promotion: that of the server, of the data, of replication. The cause is REASON_NONE
 * if none does. */
struct objection standing_objection(const struct standing *standing, bool by_election);
/* Tells an action what to store, so that the next one finds this standing even if the primary does not answer. */
enum divergence_note standing_note(const struct facts *facts, const struct standing *standing);
/* Returns the tables of doc/internals/protocol.md. The caller frees. */
char *standing_manual(void);
