/* simulation.h - the agent's real decisions in a closed loop. What is around them is simulated from one seed: servers that replicate and wait for
 * acknowledgements, a Pacemaker that runs the actions and loses some, and faults. Only the judge knows what clients were told. Time goes in
 * ticks of 10 ms. Nothing of the machine is used. */
#pragma once

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"
#include "core/facts/verdict.h"
#include "core/replica/difference.h"
#include "core/report/state_word.h"

enum {
	NODES_MAX = 5,
	TRANSACTIONS_MAX = 64,
	SECOND = 100,
	NEVER = 1 << 30
};

enum kind {
	IDLE,
	START,
	STOP,
	MONITOR,
	PROMOTE,
	LEAVE, /* the notification before a demotion, on the primary */
	DEMOTE,
	ROUND,	/* the notification before a promotion */
	FOLLOW, /* and the one after it */
	WORKER, /* detached, beside the other actions */
	LINGER, /* the end of a stop, or of a start that has failed */
	KIND_COUNT
};

struct action {
	enum kind kind;
	enum durability durability; /* when it was begun */
	uint64_t clone_max;
	struct node *candidate;
	unsigned int look;
	int begun;
	int busy;	    /* until then it waits for one step to end */
	uint64_t mark;	    /* that is to be acknowledged meanwhile */
	bool unheard;	    /* it was written without semi-sync */
	struct node *donor; /* or of the copy that is under way */
	uint64_t awaited;   /* the donor's commits that this copy waits for */
	int differs_since;  /* from the primary; 0: it does not */
	bool is_probe;	    /* a monitor that does not recur */
};

/* Transactions are numbered as they are written, and that is their order in every log: so a log is a set of bits. */
struct transaction {
	const struct node *author;
	int run;	   /* of its author's server: clients of an earlier one are told nothing any more */
	uint64_t mark;	   /* its epoch; 0: it is a client's */
	uint64_t sequence; /* in its GTID on MariaDB */
	char reason[80];   /* of the second row of a promotion's marker; "": it is none */
};

/* What a node's disk tells its agent about transactions that it has lost. */
struct memory {
	enum amnesia unnoted; /* what has happened since a server was last checked */
	bool booted;	      /* in that time */
	uint64_t synced;      /* what it has received, and had on its disk at its last acknowledgement */
	uint64_t truncated;   /* the last sequence number before MariaDB cut its log */
};

/* Why Pacemaker runs no instance on a node. */
enum absence {
	HERE,
	SURPLUS, /* there are as many as clone-max */
	BANNED,
	KEPT_DOWN, /* by a command of systole */
	LEFT,	   /* Pacemaker itself was stopped there, in order */
};

/* That is not mounted. */
struct disk {
	uint64_t logged, received, aside;
	struct node *source;
	enum tri filling, has_aside, empty;
};

enum resource {
	STOPPED,
	UNPROMOTED,
	PROMOTED
};

struct node {
	char *name;
	struct facts facts; /* what is true here, in the agent's own words; but for what follows */
	/* the server */
	uint64_t logged, executed; /* what is only logged, waits for acknowledgements */
	uint64_t received;	   /* the relay log */
	uint64_t flushed;	   /* committed in InnoDB's log on the disk; the rest is only prepared there */
	bool acks_lost;		   /* until its next monitor as the primary */
	struct node *source;
	int locked_until;		 /* by a client, so that nothing is applied */
	uint64_t least;			 /* received and not applied, at best in this action, and when it was that */
	int least_at, drain_at, drained; /* since then, and how many transactions were applied since */
	int run;
	uint8_t acknowledged_by[TRANSACTIONS_MAX]; /* nodes, as bits */
	int silent_since;			   /* no commit was acknowledged since then */
	enum server_state hung;			   /* how it looks instead of UP; 0: it answers */
	int answers_at;				   /* or ends, when it was killed */
	int left_killed;			   /* when its demotion ended before the process did; 0: it did not */
	int refuses_until;			   /* it has no connection left for a node that asks for its position */
	bool mute;				   /* it hands over nothing more */
	int by_hand;				   /* since then somebody has semi-sync switched off here; 0: nobody */
	struct record released;			   /* under which the agent has released commits */
	struct record asked_under;		   /* `systole run-alone` asks for a waiver under this record */
	uint64_t aside;				   /* of its data of before */
	struct disk disk;
	int mounted_at;	 /* until then its data directory is empty; 0: it has its disk */
	int repaired_at; /* until then every start fails; 0: its server starts */
	/* the agent */
	struct action action, worker;
	struct peer_facts shown; /* what the others see of it */
	int shown_at, back_failed_at, copy_failed_at, disconnected_at;
	uint64_t round;		/* promised for its own promotion */
	unsigned int leaves;	/* of which it knows */
	unsigned int witnesses; /* the same */
	struct memory memory;
	uint64_t target;	 /* a position of the primary that ends its amnesia */
	int unproved_at;	 /* since then an election has lacked only proof, */
	uint64_t unproved_epoch; /* under a record of this epoch */
	int suspended_at;	 /* its clients, by the guard; 0: they are served */
	char evidence[EVIDENCE_MAX]; /* in its note that it has diverged */
	bool settled;		 /* its last election leaves the notification after the promotion nothing to do */
	/* what Pacemaker knows */
	enum resource resource;
	bool recovers, notified, gives_way, leaves_role;
	enum absence absence;
	uint64_t clone_max; /* as it was when its monitors began */
	int monitor_at, score;
	bool probe_is_due;
	char said[512]; /* by its last monitor */
	/* what `systole` is told */
	uint64_t counts; /* see counts_stamp(); 0: it does not */
	char unfit[512];
	enum reason trouble_id;	      /* of `said` */
	const char *word, *next_word; /* db-state, and what it becomes if the next monitor finds the same */
	uint64_t known_errant;	      /* the judge's: transactions for which it has been called diverged */
	/* the machine */
	bool up, isolated, replication_cut;
	bool still_replicates;	/* it is isolated on the cluster's network only */
	unsigned int unreached; /* nodes, as bits, to whose servers it cannot connect */
	int boots_at, fenced_at;
	int inquorate_at; /* when its guard last saw it without quorum; 0: never */
};

/* Of Pacemaker's transition. */
enum phase {
	QUIET,
	BEFORE_PROMOTION,
	PROMOTION,
	AFTER_PROMOTION
};

/* By `systole`, after so many faults were left; nodes as bits. */
struct allowed {
	unsigned int spare, online, stop, stop_server, promote;
	int faults;
};

extern struct world {
	FILE *trace;					  /* NULL: none */
	void (*lie)(enum kind kind, struct facts *facts); /* breaks a rule: it does not heed what it does not see. NULL: none */
	bool notes_no_amnesia;				  /* set by a lie */
	bool only_boots_count;				  /* the same: without a boot, a relay log counts as synced */
	bool reuses_gtids, seems_followed;		  /* the same: no marker skips a number; a guard counts replicas that are gone */
	bool holds_nothing;				  /* the same: acknowledgements do not wait for the disk */
	bool gives_up_itself;				  /* the same: no election waits for proof */
	bool loses_cache, guarded, read;		  /* by the kinds of faults: "power", "guard", "reads" */
	bool power_safe;				  /* unless there is "power" without "synced" */
	bool given_up;					  /* people have ended a wait for proof */
	int count;
	enum durability durability;
	bool fencing;
	const char *also; /* later kinds of faults: "hang leaves", "all"; NULL: none */
	uint64_t clone_max;
	uint64_t chaos;
	int pace;			    /* an applier needs so many ticks for a transaction */
	int faults, fault_at;		    /* yet to come; the next one */
	int mercy;			    /* in an election one comes in so many ticks */
	int now, settled;		    /* settled: when all should be well again */
	struct node nodes[NODES_MAX], *end; /* behind the last one */
	struct transaction transactions[TRANSACTIONS_MAX];
	int written;
	struct record property; /* the cluster's, in the CIB */
	unsigned int leaves;	/* nodes, as bits */
	unsigned int witnesses; /* nodes with that attribute, as bits */
	bool changed;		/* durability */
	bool delicate;		/* one node is never to be promoted: with one less, only people could go on */
	bool diverged;		/* somebody has written by hand */
	bool resized, restored;
	bool provision_manual;
	bool disputes;	     /* nodes are compared, and may differ */
	int unmanaged_until; /* Pacemaker only monitors */
	int mounted_at; /* all data disks; 0: they are */
	enum phase phase;
	struct node *candidate, *wanted; /* wanted: by an administrator */
	enum gtid_flavour flavour;	 /* of the servers; MariaDB's wait for one acknowledgement */
	/* in the scripts for two sites, and for a forced quorum */
	struct node *far;  /* the server of the other site; NULL: there is none */
	bool barred;	   /* Pacemaker may have no primary, as without the ticket */
	struct node *only; /* that may be promoted; NULL: any */
	int room;	   /* clients write until there are so many transactions; 0: as usual */
	/* where `systole` is asked */
	bool asked, trying; /* trying: this is a copy of the world */
	int struck_at, unserved;
	struct allowed allowed;
	/* the judge's */
	uint64_t acknowledged;	   /* transactions of which clients were told */
	int acknowledged_at;	   /* the last one */
	uint64_t abandoned;	   /* transactions whose clients the agent has disconnected */
	bool waived;		   /* a person has asked for writes on one node, and no replica has caught up since */
	bool had_few_voters;	   /* some record has counted fewer than three */
	bool was_replicated;	   /* some record has said majority */
	const struct node *opened; /* the last one */
	int opened_at;
	bool data_gone;	     /* a disk was lost, or has got older data */
	int unproved;	     /* elections that said that writes may be lost */
	char violation[256]; /* "": none */
} world;

/* False: a law was broken, see world.violation. The same arguments give the same run. */
bool simulate(uint64_t seed, int count, enum durability durability, const char *also);
/* Silences all links of a healthy cluster, and lets the nodes return within a second. False: the epoch record changed, or a server was
 * restarted; see world.violation. */
bool simulate_hiccup(uint64_t seed, int count);
/* Switches off the primary of a healthy pair with a witness for good. False: the replica does not take writes from its promotion on. */
bool simulate_witness_failover(uint64_t seed);
void world_begin(uint64_t seed, int count, enum durability durability);
void world_finish(void); /* lets the remaining faults come, and judges whether writes go on */
void tick(void);
int below(int limit); /* at random */
bool chance(int of);  /* one of so many */
void trace(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* simulation_faults.c */
void faults_come(void);
void fault_at_rejoin(void);	     /* a superseded primary has just been launched */
void power_fails(struct node *node); /* with "power", the unsynced end of its relay log is lost */

bool may_change_voters(void);
void data_is_lost(struct node *node);

/* simulation_witness.c: "witness" among the kinds of faults makes all nodes but two witnesses, and gives one of them an instance */
bool is_witness(const struct node *node); /* it runs as one, or will at its next start */
bool witness_votes(const struct node *node);
void witnesses_begin(void);
void witnesses_mend(void); /* as `systole check` asks: one witness, and two database nodes with an instance */
/* If the new primary and the witness have both lost their disks, nobody knows of that election. The old primary then counts as the primary
 * again, and is judged as if it were promoted now: it must have all that was acknowledged. */
void election_may_be_forgotten(void);
void witness_disk_is_emptied(struct node *node);
void witness_is_replaced(struct node *node);
void witness_is_added_or_removed(struct node *node);
void witness_attribute_is_changed(struct node *node);

/* simulation_majority.c: "run-alone" among the kinds of faults adds that command, and "copy-waits" makes copies wait for commits */
extern struct majority_counts {
	int waived_commits, freed_copies; /* in all runs so far */
} majority_counts;
void alone_is_asked_for(struct node *node);
void replicas_lose_their_data(struct node *node);
void majority_is_observed(const struct node *node, const struct action *action, struct facts *facts);
bool copy_waits(struct action *action); /* for commits of its donor, at its end */
void copy_is_freed(struct node *node);
void judge_copies(const struct node *node, int transaction); /* a client is told of it */
void judge_record(const struct record *record);		     /* a primary stores it as its own */

/* simulation_site.c */
enum site_story {
	STORY_SWITCH,  /* the sites are switched, and switched back */
	STORY_MISTAKE, /* the other site takes over while the link is cut, and this one is taken back */
};
extern struct site_rules {
	bool promises_nothing, promotes_any_history; /* a take-back breaks that rule */
	int stories_ended;
} site_rules;
bool simulate_sites(uint64_t seed, enum durability durability, enum gtid_flavour flavour, enum site_story story);
/* Adds the other site to a node's facts, and revokes the ticket if that site has taken over. */
void site_is_observed(const struct node *node, unsigned int look, struct facts *facts);

/* simulation_force.c */
extern struct force_rules {
	bool stores_no_record; /* the command breaks that rule */
	int forced;	       /* runs that have come so far */
} force_rules;
bool simulate_forced(uint64_t seed, int count, enum durability durability, enum gtid_flavour flavour);

/* simulation_server.c: a log, replication, semi-sync */
bool nodes_meet(const struct node *a, const struct node *b);
bool server_reached(const struct node *from, const struct node *node);
uint64_t server_replicas(const struct node *node); /* that seem to be connected */
void server_launch(struct node *node);
void server_die(struct node *node);
void server_answers(struct node *node); /* after it hung */
void server_is_killed(struct node *node);
void server_write(struct node *node, const struct transaction *marker); /* NULL: for a client */
uint64_t server_counted(const struct node *node);			/* what its position names: on MariaDB also the commits that wait */
void server_hears(struct node *node, const struct node *replica);	/* an acknowledgement of its whole log */
void server_commit(struct node *node);					/* what need not wait any more */
void server_replicate(struct node *node);
uint64_t data_epoch(uint64_t transactions);
char *server_uuid(const struct node *node);
struct gtid_set *gtids(uint64_t transactions); /* as decisions compare them. Equal sets are one; gtids_free() frees them */
void gtids_free(void);
void gtids_forget(int first); /* those with this transaction or a later one, which will be others */

/* simulation_mariadb.c */
bool is_mariadb(void);
uint64_t mariadb_sequence_next(const struct node *node);
uint64_t mariadb_sequence_of_marker(const struct node *node, const struct facts *facts, bool unproved);
struct gtid_set *mariadb_position(uint64_t transactions); /* the last GTID of each server */
/* Looks for a replica's last GTID in the log of its source, and returns what follows it. False: it is not there. */
bool mariadb_serves(const struct node *source, uint64_t held, uint64_t *ret_unsent);
void mariadb_truncate(struct node *node); /* as --init-rpl-role=SLAVE does */

/* simulation_amnesia.c */
void amnesia_begins(struct node *node, enum amnesia cause, uint64_t epoch);
void amnesia_is_observed(struct node *node, struct facts *facts);
void proof_is_awaited(struct node *node, const struct facts *facts, bool awaited); /* people give up after five minutes */
void marker_is_prepared(struct node *node, const struct config *config, const struct facts *facts, struct transaction *marker);
void markers_are_compared(const struct node *node, struct peer_facts *primary, struct facts *facts);

/* simulation_standing.c */
void divergence_is_kept(struct node *node, struct action *action, const struct config *config, const struct facts *facts);
void standing_is_published(struct node *node, const struct config *config, const struct facts *facts, const struct verdict *result);
bool is_unmanaged(void);
void resource_is_unmanaged(struct node *node);
void probes_are_sent(struct node *node);
void logins_are_refused(struct node *node);

/* simulation_dispute.c: "disputes" among the kinds of faults adds writes with sql_log_bin=0, and the comparison */
extern struct dispute_rules {
	bool trusts_any_primary;      /* the results forget that the primary has changed */
	bool newest_wins;	      /* only the primary publishes them, and the newest replace all others */
	int rebuilt, refused, chosen; /* in all runs so far: nodes that differed, and switchovers to such nodes */
} dispute_rules;
void disputes_reset(void);
void rows_are_written_unlogged(struct node *node);
void rows_are_replaced(const struct node *node, const struct node *donor); /* NULL: by none */
void attributes_are_lost(const struct node *node);
void results_are_fetched(const struct node *node);
void comparison_is_tended(const struct node *node); /* by a monitor */
void dispute_is_observed(const struct node *node, struct facts *facts);
void judge_rebuild(const struct node *node, const struct node *primary, const struct facts *facts);
bool switchover_goes_on(struct node *target, const struct node *primary);

/* simulation_guard.c */
void guard_looks(struct node *node);

/* simulation_agent.c: an action, step by step */
extern struct facts usual; /* of a node with a server that has just been launched */
void action_begin(struct node *node, enum kind kind, struct node *candidate);
void action_step(struct node *node, struct action *action);
void action_kill(struct node *node);
bool switchover_is_refused(struct node *target, const struct node *primary, bool is_chosen); /* at the target's first look */

/* simulation_cluster.c: Corosync and Pacemaker */
uint64_t instances(void);					 /* that there should be: clone-max, or the nodes that may run one */
unsigned int leaves_of(unsigned int wanted, uint64_t clone_max); /* two at least vote */
bool is_member(const struct node *node);			 /* of the partition in which Pacemaker decides */
bool has_left(const struct node *node);
bool has_quorum(const struct node *node);
void cluster_act(void); /* begins whatever is due */
void cluster_hears(struct node *node, enum kind kind, enum ocf_code code);

/* simulation_answers.c */
extern struct answers {
	uint64_t tried;
	bool boast; /* one more node is said to be spare */
} answers;
void answers_try(void);

/* simulation_screens.c */
struct overview;
void screen_judge(const struct overview *overview);

/* simulation_judge.c: the laws */
void violated(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
void judge_commit(const struct node *node, int transaction);
void judge_opening(const struct node *node);
void judge_loss(const struct node *node, uint64_t removed); /* once they are gone */
void judge_unproved(const struct node *node);		    /* it says that writes may be lost */
void judge_giving_up(const struct node *node);		    /* people are needed to end its wait for proof */
void judge_reads(const struct node *node);		    /* it serves clients */
void judge_standing(struct node *node, const struct facts *facts, const struct publication *publication);
void judge_end(void);
