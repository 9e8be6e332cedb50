/* decide.h - from facts to the next step. Pure: the same configuration and facts always give the same verdict. An action asks again after
 * every step, with fresh facts, until the step is STEP_DONE; so a verdict never counts on what an earlier step should have done.
 * UNKNOWN is never read as permission: it gives STEP_WAIT, STEP_LOOK or a refusal. */
#ifndef SYSTOLE_CORE_DECIDE_H
#define SYSTOLE_CORE_DECIDE_H

#include "core/config/config.h"
#include "core/facts/facts.h"

enum step {
	STEP_NONE = 0, /* no verdict: a bug */
	STEP_DONE,     /* the action ends with the code and the reason */
	STEP_WAIT,     /* nothing to do but look again in a moment */
	STEP_LOOK,     /* more must be seen first: verdict.look */
	/* the server's process */
	STEP_INITIALISE, /* an empty data directory becomes a server's */
	STEP_LAUNCH,
	STEP_LAUNCH_BEHIND, /* as above; it was the primary, and another one was promoted after it */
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
	STEP_CUT_OUTSIDERS,   /* end the sessions of replicas that acknowledge and are no nodes of the cluster */
	STEP_SEMISYNC_SOURCE, /* wait for verdict.number acknowledgements, or for none and off when it is 0 */
	/* the role */
	STEP_CLOSE_WRITES,
	STEP_KILL_SESSIONS, /* and, up to verdict.number, those that are idle */
	STEP_SEMISYNC_SOURCE_OFF,
	STEP_FORGET_ROLE, /* the local file says replica */
	STEP_SYSVARS_PRIMARY,
	STEP_SYSVARS_REPLICA,
	STEP_BOOTSTRAP,	      /* create the accounts in the very first promotion */
	STEP_MARK,	      /* the first transaction of epoch verdict.number, written while clients may not write yet */
	STEP_OPEN_WRITES,     /* destructive: from now on clients may write here, in epoch verdict.number */
	STEP_RELEASE_COMMITS, /* destructive: from now on commits are acknowledged that only this node has */
	/* what others see */
	STEP_PROMISE, /* raise the promise to verdict.number, durably */
	STEP_REPORT,  /* publish the report of the round */
	STEP_PUBLISH, /* publish role and address */
	STEP_RECORD,  /* store verdict.record durably, and publish it */
	STEP_TELL,    /* write this node's record into the CIB, for those that have no instance */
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

/* What code may conclude from a verdict: its sentence is for people. */
enum condition {
	CONDITION_NONE = 0,
	CONDITION_DIFFERS,    /* it holds what the primary does not show, perhaps for a moment only */
	CONDITION_DIVERGED,   /* for good */
	CONDITION_NOT_FILLED, /* it cannot be filled now, or not any more */
};

struct verdict {
	enum step step;
	enum ocf_code code; /* STEP_DONE */
	enum condition condition;
	unsigned int look;  /* STEP_LOOK: these in addition */
	bool others;	    /* this step changes nothing here: the next decision needs a new look at the other nodes only */
	bool last;	    /* when this step is done, the action is */
	uint64_t number;    /* STEP_WAIT: ms until the next look; 0: as usual */
	char target[256];   /* a node */
	struct record record;
	char reason[512]; /* for the log, the exit reason, crm_mon; "" when all is well */
};

typedef struct verdict decide_function(const struct config *config, const struct facts *facts);
struct verdict decide_monitor(const struct config *config, const struct facts *facts);
struct verdict decide_start(const struct config *config, const struct facts *facts);
struct verdict decide_stop(const struct config *config, const struct facts *facts);
struct verdict decide_end(const struct facts *facts); /* of a server that was killed */
struct verdict decide_promote(const struct config *config, const struct facts *facts);
struct verdict decide_demote(const struct config *config, const struct facts *facts);
/* pre-demote, while the primary still takes writes: its record no longer binds the others to it, if they have everything. */
struct verdict decide_leave(const struct config *config, const struct facts *facts);
/* pre-promote: the round of doc/protocol.md, rules 2 to 6. The candidate is config->instance.notify_promote. */
struct verdict decide_round(const struct config *config, const struct facts *facts);
/* pre-demote of a planned switchover, on the node that takes over: any other code than OCF_SUCCESS refuses it. STEP_LOOK: it catches up, look
 * at everything anew. STEP_WAIT: look at this server again, and not at the primary, within this time. */
#define SWITCHOVER_BEHIND_MS 2000
#define SWITCHOVER_LOOK	     (LOOK_SERVER | LOOK_PEERS | LOOK_PRIMARY | LOOK_OBSTACLE | LOOK_LOCK)
struct verdict decide_switchover(const struct config *config, const struct facts *facts);
/* A replica follows the primary: after a start, a promotion elsewhere, a lost connection. */
struct verdict decide_follow(const struct config *config, const struct facts *facts);

/* Whether what a server has more than the primary can only be commits that have not ended there: they are sent before they are
 * counted as executed. missing: as gtid_set_missing() says it. */
bool missing_is_under_way(const char *missing, const struct peer_facts *primary);

/* For a server outside of the cluster. STEP_FOLLOW: it is to be pointed to the primary, of which the address, the port and what it answers are
 * given. STEP_WAIT: the primary is to be asked again. OCF_SUCCESS: it replicates from there already. Else why it is left alone.
 * diverged_twice: as in struct facts. */
struct verdict decide_follower(const struct server_facts *follower, const struct peer_facts *primary, bool diverged_twice);

/* Whether this node may serve reads; UNKNOWN: as before, or not yet. */
enum tri decide_reads(const struct config *config, const struct facts *facts);

/* Its primary ends no commits, for a reason that another node need not have, and that is none of a load's: whoever can takes over. */
bool grey_hands_over(const struct config *config, const struct facts *facts);
/* A small write to its disk fails, does not end, or takes long though the disk has next to nothing else to do. */
bool facts_disk_ill(const struct facts *facts);
/* It has waited for seconds while the disk has done nothing at all: what waits for that cannot be killed. */
bool facts_disk_hangs(const struct facts *facts);
bool facts_engine_hangs(const struct facts *facts); /* no commit has ended for a while, and nothing else is the cause */
/* A replica that has had something to apply for so long, and has applied nothing, is asked why. */
#define APPLIER_STANDS_MS 1500
bool facts_replica_ill(const struct facts *facts);    /* its disk is, or its engine hangs */
bool facts_replica_locked(const struct facts *facts); /* nothing but a client's lock keeps it from applying */

/* Promotion scores. None is above the primary's, so that a role never moves by itself; all good nodes have the same, unless one is to be
 * preferred: only then does a promotion cost a change of scores. */
enum score {
	SCORE_BARRED = -1000000, /* -INFINITY: not even when a constraint says so */
	SCORE_NONE = 0,		 /* must not be promoted now */
	SCORE_EMPTY = 1,	 /* the very first start, all nodes empty */
	SCORE_AVOID = 10,	 /* also a primary that is never to be one: it stays until another can be promoted */
	SCORE_BEHIND = 50,
	SCORE_OTHER = 90, /* another node is to be preferred */
	SCORE_GOOD = 100,
};
/* reason says why a node has none. */
enum score decide_score(const struct config *config, const struct facts *facts, char reason[static 256]);
/* After a round: in the very first start a voter that still has more than the candidate says its score now. No monitor has run yet, and
 * none does before the promotion has ended. */
bool score_is_due(const struct config *config, const struct facts *facts);
/* After a round, on the candidate: fewer nodes are up than must report. Pacemaker has chosen it before it knew that. */
bool round_in_vain(const struct config *config, const struct facts *facts);
/* After a round, on the candidate: another node is to have its turn, see facts_ready_sooner(). */
bool round_gives_way(const struct config *config, const struct facts *facts);
/* After a round, on a voter: nothing is left for it to do when the candidate has been promoted. */
bool round_settled(const struct config *config, const struct facts *facts);

/* The node that holds the role by its own word, with the highest epoch, not below what we have promised; NULL when none is known. */
const struct peer_facts *facts_primary(const struct facts *facts);
/* This node replicates from the other site. */
bool facts_on_site(const struct facts *facts);
/* It receives from a primary, or from the other site: not from a candidate that may have failed as well. */
bool facts_receives(const struct facts *facts);
/* Whom this node is to replicate from: the primary; for a leaf the node that its attribute names, while that one may serve reads, else the one
 * that that one is to replicate from; a leaf of itself has the primary. NULL when no primary is known. */
const struct peer_facts *facts_source(const struct config *config, const struct facts *facts);
/* Its source, or that one's source and so on, is this node itself. */
bool facts_source_loops(const struct config *config, const struct facts *facts);
/* This node does not vote: its attribute says so, and it does not acknowledge. */
bool facts_leaf(const struct facts *facts);
/* Its server has the delay that a leaf is to have; one that is yet to acknowledge has none. */
bool facts_delays_rightly(const struct facts *facts);
/* Whether this node, as a replica, is to acknowledge commits; UNKNOWN: as before. */
enum tri facts_acknowledges(const struct config *config, const struct facts *facts);
bool facts_acknowledging_wrongly(const struct config *config, const struct facts *facts);
/* The primary's mark was acknowledged, or it is one of two, and enough nodes are whole that an election is possible without this one; or
 * only the primary could be elected anyway. */
bool facts_others_have_all(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* The same, or it is this node's turn: so many have diverged that they are filled one after the other. */
bool facts_may_replace(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* After a monitor: nothing is wrong with this replica, and it has what its source has. */
bool facts_in_sync(const struct facts *facts, const struct verdict *verdict);
/* Another node whose data is on the way out, or gone, and which is not filled yet; NULL: none. */
const struct peer_facts *facts_without_data(const struct facts *facts);

/* Each copy costs its donor something, and what fails so often does not mend itself. */
#define COPIES_MAX 5
/* An operator may ask for this node to be filled again, and would be heard: only then it is looked whether he does. */
bool facts_fill_possible(const struct config *config, const struct facts *facts);
/* After a monitor: an operator has asked for this node to be filled again, and nothing is wrong with what it holds. His word must not hold for
 * another day, on which it may be. */
bool facts_fill_needless(const struct facts *facts, const struct verdict *verdict);

/* The newest record that anybody has stored; epoch 0: none. */
const struct record *facts_record(const struct facts *facts);
/* Instances that there should be, or are, without leaves. */
uint64_t facts_members(const struct config *config, const struct facts *facts);
uint64_t facts_voters(const struct config *config, const struct facts *facts);
/* Voters that are there, and that the newest record does not name: what was acknowledged before it may be on none of them. */
uint64_t facts_unnamed(const struct config *config, const struct facts *facts);
/* Of whom an election needs enough reports: those that the record names, and these. */
uint64_t facts_electors(const struct config *config, const struct facts *facts);
/* Those that are there. Also all that were named before, unless record says that an acknowledged mark was written: then only as many as it has
 * voters. */
void facts_name_voters(const struct config *config, const struct facts *facts, struct record *record);
/* Above all that anybody is seen to have promised, recorded or written. */
uint64_t facts_epoch_next(const struct config *config, const struct facts *facts);
/* N of a record that follows an acknowledged mark. */
uint64_t facts_voters_marked(const struct config *config, const struct facts *facts);
uint64_t facts_acknowledgers(const struct config *config, const struct facts *facts);
uint64_t facts_reports_needed(const struct config *config, const struct facts *facts);
/* Rule 5: the record that keeps this node from being promoted, or NULL. */
const struct record *facts_bound(const struct config *config, const struct facts *facts);
/* YES: replicas that are no nodes of the cluster acknowledge commits. What they acknowledge, a mark too, says nothing of the voters. */
enum tri facts_outsiders(const struct facts *facts);
/* Whether the mark that this action has written was acknowledged, and by voters. */
enum tri facts_marked(const struct facts *facts);
/* Rule 8: a majority of the voters has stored this node's record and promised nothing higher. */
bool facts_confirmed(const struct config *config, const struct facts *facts);
/* Each node that may have an instance after this one has stored this node's record, or will hear of it before it has one. */
bool facts_heard_by_all(const struct facts *facts);
struct verdict decide_tell(const struct config *config, const struct facts *facts); /* STEP_NONE: that would not confirm the record */
bool facts_clean_known(const struct facts *facts);
/* It took writes alone: it is to be the primary whatever its attributes say, until another has all of it. */
bool facts_indispensable(const struct config *config, const struct facts *facts);
/* Its promise was lost, and too few others are there to say what it may have been. */
bool facts_forgetful(const struct config *config, const struct facts *facts);
/* Rule 11: the node that has promised, recorded or opened a later epoch than this primary's, or NULL. */
const struct peer_facts *facts_superseding(const struct facts *facts);
/* The same, as a record says it, also of this very epoch with another primary. */
const struct record *facts_superseding_record(const struct config *config, const struct facts *facts);
/* Every action, before its own decision: keep the newest record. STEP_NONE: nothing to do. */
struct verdict decide_keep(const struct config *config, const struct facts *facts);

#define STATE_PRIMARY "primary"
#define STATE_ALONE "primary, alone"
#define STATE_PROMOTING "promoting" /* and what it waits for */
#define STATE_STARTING "starting"   /* and what is wrong at a first start */
#define STATE_SECOND "replica of the other site"
#define STATE_DIVERGED "diverged"
#define STATE_NOT_FILLED "not filled"
/* What crm_mon shows of a node, from a recurring monitor's verdict: only what lasts; "": nothing worth a word. */
const char *state_word(const struct facts *facts, const struct verdict *verdict);
/* Of such a word: what the node holds, if anything, is not what the primary holds, and it acknowledges nothing. */
bool state_is_diverged(const char *word);

/* A node that has just lost its instance: waits, within bounds, while the primary lacks acknowledgers and its record may change. */
struct verdict decide_linger(const struct config *config, const struct facts *facts);

const char *step_name(enum step step);
bool step_is_destructive(enum step step);

/* For use between the decide_*.c only. */
struct verdict verdict_done(enum ocf_code code, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
struct verdict verdict_step(enum step step, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
struct verdict verdict_look(unsigned int look);
struct verdict verdict_with(enum condition condition, struct verdict verdict);
struct verdict verdict_record(const struct record *record, const char *reason);
struct verdict verdict_target(enum step step, const char *target, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* doc/protocol.md, rule 4: STEP_NONE when this node holds all that was reported in its round; else how it gets there, or why it cannot. */
struct verdict decide_reach(const struct config *config, const struct facts *facts, const struct gtid_set *held, uint64_t *ret_reports);
/* A candidate has yet to apply something that it has received, which goes on by itself: what holds that up is cut. */
struct verdict decide_drain(const struct facts *facts);
/* The cut alone. STEP_NONE: the applier waits for no client. */
struct verdict decide_held_up(const struct server_facts *server);
/* What it has received will not be applied within a round. */
bool server_needs_long(const struct server_facts *server);
/* Another node that holds all that this candidate holds, and will have applied it so much sooner that a second election pays; NULL: none. */
const struct peer_facts *facts_ready_sooner(const struct config *config, const struct facts *facts);
/* doc/protocol.md, rule 5: STEP_NONE, or that the newest record names another as the only one. */
struct verdict decide_bound(const struct config *config, const struct facts *facts);
/* No other node has data: whether this one, which is empty, may be the first of all. STEP_NONE: yes, or it has some. Where there was a
 * database before, its disks are not mounted, and nobody begins anew but an operator. */
struct verdict decide_first(const struct facts *facts);
/* A replica that follows the primary: whether somebody has written to it all the same. STEP_NONE: no, or that cannot be told now. */
struct verdict decide_errant(const struct config *config, const struct facts *facts);
/* The end of an action that has changed the server's role: the others are to see it. */
struct verdict decide_published(const struct config *config, const struct facts *facts);
/* Of a server that is closed: the sessions that its demotion has left for later. STEP_NONE: there are none, or commits may wait. */
struct verdict decide_sessions_left(const struct facts *facts);
/* Whether the server may purge its binary logs now. STEP_NONE: as it is, or that cannot be told now. */
struct verdict decide_binlogs(const struct config *config, const struct facts *facts);
/* This cluster has no primary that this node could follow. */
struct verdict decide_site(const struct config *config, const struct facts *facts);
/* Becomes a replica of source, unless what it holds is not within what the primary, or the other site, holds. */
struct verdict decide_join(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			   const struct peer_facts *source);
/* The applier has stopped with an error. */
struct verdict decide_broken(const struct config *config, const struct facts *facts);
/* On a primary: why clients wait for their commits. STEP_NONE: they do not, or that may be the load's. */
struct verdict decide_grey(const struct config *config, const struct facts *facts);
const char *grey_word(const struct facts *facts); /* the same for state_word() */
/* On a replica: why it applies nothing, or hardly anything. STEP_NONE, NULL: it does, or that may be the load's. */
struct verdict decide_grey_replica(const struct facts *facts);
const char *grey_replica_word(const struct facts *facts);
/* Why this node's disk takes no writes, with this code. STEP_NONE: it does, or nobody has asked. */
struct verdict decide_disk(const struct facts *facts, enum ocf_code code);
struct verdict decide_disk_slow(const struct facts *facts, enum ocf_code code); /* the same of one that takes hardly any */
struct verdict decide_stranger(const struct config *config, const struct facts *facts);
struct verdict decide_server_id(const struct facts *facts); /* STEP_NONE: no other node has this one's */
#define LEAF_DOES_NOT_VOTE "by its node attribute it is a leaf, and does not vote"
#define NEVER_PROMOTED "it is never to be promoted, by its node attribute"
#define FILLED_FROM_SITE "empty: with the parameter other_site it is filled from there, and never begun anew"
#define HAS_A_FILTER "its replication leaves something out, and it may lack what others have"
#define NOT_SYNCED "it has not heard of the other node since it joined the cluster, and does not know what that one took alone"
#define NO_ADDRESS "its address is not among its node attributes" /* its attribute manager was restarted */
#define KILLED_NOT_ENDED "the server was killed, and its process ends when its disk lets it"
#define KILLED_TO_CLOSE "writes could not be closed, so the server was killed; it comes back as a replica"
#define ATTRIBUTES_UNREADABLE "the other nodes' attributes cannot be read"
bool facts_lone(const struct config *config); /* one instance only: no cluster to ask */

#endif
