/* verdict.h - what a decision gives: the next step, what must be looked at first, or the end with its code and reason. Pure. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"

enum step {
	STEP_NONE = 0, /* no verdict: a bug */
	STEP_DONE,     /* the action ends with the code and the reason */
	STEP_WAIT,     /* nothing to do but look again in a moment */
	STEP_LOOK,     /* more must be seen first: verdict.look */
	/* the server's process */
	STEP_INITIALISE, /* an empty data directory becomes a server's */
	STEP_LAUNCH,
	STEP_LAUNCH_BEHIND, /* as above; MariaDB cuts off what it had only prepared, which is saved first */
	STEP_CUT_TAIL,	    /* from verdict.number on the last binary log is set aside and cut off; destructive */
	STEP_SHUTDOWN,	    /* SIGTERM */
	STEP_KILL_SERVER,   /* SIGKILL; destructive */
	STEP_DEFER,	    /* a detached worker brings the server back, so that an election need not wait for it */
	STEP_KILL_WORKER,
	STEP_PROVISION,	     /* a detached worker fills the data directory from verdict.target; "": removes half a copy; destructive */
	STEP_SET_ASIDE,	     /* data that no server can use any more goes out of the way, and is kept; destructive */
	STEP_PLACE_COPY,     /* a complete copy of files becomes the data */
	STEP_COPY_POSITION,  /* the server is told where its copy was taken; one of CLONE is judged */
	STEP_DROP_ASIDE,     /* the data that a copy has replaced is removed; destructive */
	STEP_DONATE,	     /* a detached process hands out a copy to the node that asks for one */
	STEP_HOLD_BINLOGS,   /* the server purges no binary log by itself */
	STEP_EXPIRE_BINLOGS, /* it does, as its options say */
	STEP_PURGE_BINLOGS,  /* the same, and it does not wait for the next rotation; destructive */
	/* replication */
	STEP_SEMISYNC_REPLICA, /* it acknowledges, or, as a leaf, does not */
	STEP_STOP_RECEIVER,
	STEP_START_APPLIER,
	STEP_FOLLOW, /* replicate from verdict.target */
	STEP_FORGET_SOURCE,
	STEP_CUT_HOLDERS,     /* end the sessions of clients that may hold the lock for which the applier waits */
	STEP_UNTANGLE,	      /* end appliers that wait for each other; they are started again */
	STEP_CUT_OUTSIDERS,   /* end the sessions of replicas that acknowledge and are no nodes of the cluster */
	STEP_SEMISYNC_SOURCE, /* wait for verdict.number acknowledgements, or for none and off when it is 0 */
	/* the role */
	STEP_CLOSE_WRITES,
	STEP_STOP_SCHEDULER,
	STEP_KILL_SESSIONS, /* and, up to verdict.number, those that are idle */
	STEP_SEMISYNC_SOURCE_OFF,
	STEP_FORGET_ROLE, /* the local file says replica */
	STEP_SYSVARS_PRIMARY,
	STEP_SYSVARS_REPLICA,
	STEP_BOOTSTRAP,	      /* create the accounts in the very first promotion */
	STEP_MARK,	      /* the first transaction of epoch verdict.number, written while clients may not write yet */
	STEP_OPEN_WRITES,     /* destructive: from now on clients may write here, in epoch verdict.number */
	STEP_RELEASE_COMMITS, /* destructive: from now on commits are acknowledged that only this node has */
	STEP_FREE_COPY,	      /* destructive: clients whose commits wait are disconnected, and those commits end unacknowledged */
	STEP_NEW_GENERATION,  /* see generation.h; destructive: for it nodes are copied anew */
	STEP_KEEP_ACCOUNTS,   /* the agent's are unlocked and never expire; not in the binary log */
	/* what others see */
	STEP_PROMISE, /* raise the promise to verdict.number, durably */
	STEP_REPORT,  /* publish the report of the round */
	STEP_PUBLISH, /* publish role and address */
	STEP_RECORD,  /* store verdict.record durably, and publish it */
	STEP_TELL,    /* write this node's record into the CIB, for those that have no instance */
	STEP_KEEP_IDENTITY, /* store the cluster's identity */
	STEP_SYNCED,  /* raise the promise to verdict.number, the other node's; publish that its record is stored here */
	STEP_COUNT
};

/* What an observation takes in; each costs time. The server's process is always looked at. */
enum look {
	LOOK_SERVER = 1 << 0,  /* variables, replication, semi-sync */
	LOOK_PEERS = 1 << 1,   /* the others' attributes */
	LOOK_PRIMARY = 1 << 2, /* the primary's position, asked over SQL */
	LOOK_ACCOUNTS = 1 << 3,
	LOOK_QUORUM = 1 << 4,
	LOOK_SESSIONS = 1 << 5,
	LOOK_USER_DATA = 1 << 6,
	LOOK_MARK = 1 << 7,	 /* the highest mark in the data */
	LOOK_CLEAN = 1 << 8,	 /* which of the nodes that are gone were fenced or have left properly */
	LOOK_TAIL = 1 << 9,	 /* of a server that does not run: the end of its binary log, compared with the primary's position */
	LOOK_BINLOGS = 1 << 10,	 /* the binary logs and their expiry, once an action, when the peers are looked at */
	LOOK_OBSTACLE = 1 << 11, /* with LOOK_PRIMARY: what there a switchover would hold up */
	LOOK_MANAGED = 1 << 12,	 /* whether Pacemaker is to act on this resource */
	LOOK_LOCK = 1 << 13,	 /* what the applier waits for */
};

struct verdict {
	enum step step;
	enum ocf_code code; /* STEP_DONE */
	unsigned int look; /* STEP_LOOK: these in addition */
	bool others;	   /* this step changes nothing here: the next decision needs a new look at the other nodes only */
	bool last;	   /* when this step is done, the action is */
	uint64_t number;   /* STEP_WAIT: ms until the next look; 0: as usual */
	char target[256];  /* a node */
	struct record record;
	char reason[512]; /* for the log, the exit reason, crm_mon; "" when all is well */
	enum reason id;
	unsigned int remedy; /* so many bytes at the reason's end say what to do */
};

typedef struct verdict decide_function(const struct config *config, const struct facts *facts);

#define STATE_PRIMARY "primary"
#define STATE_ALONE "primary, alone"
#define STATE_PROMOTING "promoting" /* and what it waits for */
#define STATE_STARTING "starting"   /* and what is wrong at a first start */
#define STATE_SECOND "replica of the other site"
#define STATE_ADOPTS "replica of the old primary"
#define STATE_BROKEN "broken: replication stopped"
#define STATE_DIVERGED "diverged"
#define STATE_DAMAGED "damaged"
#define STATE_NOT_FILLED "not filled"

const char *step_name(enum step step);
const char *step_words(enum step step); /* for `systole explain` */
bool step_is_destructive(enum step step);

struct verdict verdict_done(enum ocf_code code, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The end of an action with which not all is well. */
struct verdict verdict_because(enum reason id, enum ocf_code code, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* With one more sentence, which says what to do. */
struct verdict verdict_remedy(struct verdict verdict, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Its reason ends with the sentence of an error: unless that was cut, it has the same remedy. */
struct verdict verdict_quoting(struct verdict verdict, const char *sentence, uint64_t remedy);
struct verdict verdict_of_error(const struct error *err);
struct verdict verdict_as(enum ocf_code code, struct verdict verdict);
bool verdict_is_well(const struct verdict *verdict);
struct verdict verdict_step(enum step step, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
struct verdict verdict_look(unsigned int look);
struct verdict verdict_record(const struct record *record, const char *reason);
struct verdict verdict_target(enum step step, const char *target, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* The command that has a node filled again, before its name and behind the resource's. `systole` shows its own in that place. */
#define FILL_COMMAND_BEGIN "crm_attribute --node "
#define FILL_COMMAND_END "-fill --update yes"

#define LEAF_DOES_NOT_VOTE "it is a non-voting replica, as its node attribute says"
#define WITNESS_NOT_PROMOTED "it is the witness, and has no database"
#define NEVER_PROMOTED "excluded from promotion by its node attribute (preference never)"
#define FILLED_FROM_OLD "empty: it is provisioned from the old primary"
#define FILLED_FROM_SITE "empty: with the parameter other_site it is provisioned from that site, and never initialised as a new database"
#define HAS_A_FILTER "it has a replication filter, so it may lack transactions"
#define NOT_SYNCED "the other node has not been seen since this one joined the cluster, and may have newer writes"
#define NO_ADDRESS "its address is not among its node attributes" /* its attribute manager was restarted */
#define KILLED_NOT_ENDED "the server was killed, but its process cannot exit until its disk answers"
#define KILLED_TO_CLOSE "the server could not be made read-only, so it was killed; it comes back as a replica"
#define ATTRIBUTES_UNREADABLE "the other nodes' attributes cannot be read"
