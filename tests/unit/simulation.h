/* simulation.h - the agent's real decisions in a closed loop. What is around them is simulated from one seed: servers that replicate and wait for
 * acknowledgements, a Pacemaker that runs the actions and loses some, and faults. Only the judge knows what clients were told. Time goes in
 * ticks of 10 ms. Nothing of the machine is used. */
#ifndef SYSTOLE_TESTS_SIMULATION_H
#define SYSTOLE_TESTS_SIMULATION_H

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"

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
	int differs_since;  /* from the primary; 0: it does not */
};

/* Transactions are numbered as they are written, and that is their order in every log: so a log is a set of bits. */
struct transaction {
	const struct node *author;
	int run;       /* of its author's server: clients of an earlier one are told nothing any more */
	uint64_t mark; /* its epoch; 0: it is a client's */
};

/* Why Pacemaker runs no instance on a node. */
enum absence {
	HERE,
	SURPLUS, /* there are as many as clone-max */
	BANNED,
	LEFT, /* Pacemaker itself was stopped there, in order */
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
	struct node *source;
	int locked_until; /* by a client, so that nothing is applied */
	uint64_t least;	  /* received and not applied, at best in this action, and when it was that */
	int least_at, drain_at, drained; /* since then, and how many transactions were applied since */
	int run;
	uint8_t acknowledged_by[TRANSACTIONS_MAX]; /* nodes, as bits */
	int silent_since;			   /* no commit was acknowledged since then */
	enum server_state hung;			   /* how it looks instead of UP; 0: it answers */
	int answers_at;				   /* or ends, when it was killed */
	int left_killed;			   /* when its demotion ended before the process did; 0: it did not */
	bool mute;	/* it hands over nothing more */
	int by_hand;	/* since then somebody has semi-sync switched off here; 0: nobody */
	struct record released; /* under which the agent has released commits */
	uint64_t aside; /* of its data of before */
	struct disk disk;
	/* the agent */
	struct action action, worker;
	struct peer_facts shown; /* what the others see of it */
	int shown_at, back_failed_at, copy_failed_at, disconnected_at;
	uint64_t round;	     /* promised for its own promotion */
	unsigned int leaves; /* of which it knows */
	unsigned int witnesses; /* the same */
	/* what Pacemaker knows */
	enum resource resource;
	bool recovers, notified, gives_way, leaves_role;
	enum absence absence;
	uint64_t clone_max; /* as it was when its monitors began */
	int monitor_at, score;
	char said[512]; /* by its last monitor */
	/* what `systole` is told */
	uint64_t counts; /* see counts_stamp(); 0: it does not */
	char unfit[512];
	/* the machine */
	bool up, isolated, replication_cut;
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
	unsigned int spare, online, stop, promote;
	int faults;
};

extern struct world {
	FILE *trace;					  /* NULL: none */
	void (*lie)(enum kind kind, struct facts *facts); /* breaks a rule: it does not heed what it does not see. NULL: none */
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
	unsigned int leaves; /* nodes, as bits */
	unsigned int witnesses; /* nodes with that attribute, as bits */
	bool changed;	     /* durability */
	bool delicate;	     /* one node is never to be promoted: with one less, only people could go on */
	bool diverged;	     /* somebody has written by hand */
	bool resized;
	int mounted_at; /* all data disks; 0: they are */
	enum phase phase;
	struct node *candidate, *wanted; /* wanted: by an administrator */
	enum gtid_flavour flavour;		 /* of the servers; MariaDB's wait for one acknowledgement */
	/* where `systole` is asked */
	bool asked, trying; /* trying: this is a copy of the world */
	int struck_at, unserved;
	struct allowed allowed;
	/* the judge's */
	uint64_t acknowledged;	   /* transactions of which clients were told */
	int acknowledged_at;	   /* the last one */
	const struct node *opened; /* the last one */
	char violation[256];	   /* "": none */
} world;

/* False: a law was broken, see world.violation. The same arguments give the same run. */
bool simulate(uint64_t seed, int count, enum durability durability, const char *also);
/* Silences all links of a healthy cluster, and lets the nodes return within a second. False: the epoch record changed, or a server was
 * restarted; see world.violation. */
bool simulate_hiccup(uint64_t seed, int count);
/* Switches off the primary of a healthy pair with a witness for good. False: the replica does not take writes from its promotion on. */
bool simulate_witness_failover(uint64_t seed);
void tick(void);
int below(int limit); /* at random */
bool chance(int of);  /* one of so many */
void trace(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* simulation_faults.c */
void faults_come(void);
void power_fails(struct node *node); /* what is on its disk stays */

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

/* simulation_server.c: a log, replication, semi-sync */
bool nodes_meet(const struct node *a, const struct node *b);
bool server_reached(const struct node *from, const struct node *node);
uint64_t server_replicas(const struct node *node); /* that seem to be connected */
void server_launch(struct node *node);
void server_die(struct node *node);
void server_answers(struct node *node); /* after it hung */
void server_is_killed(struct node *node);
void server_write(struct node *node, uint64_t mark);
void server_commit(struct node *node); /* what need not wait any more */
void server_replicate(struct node *node);
uint64_t data_epoch(uint64_t transactions);
char *server_uuid(const struct node *node);
struct gtid_set *gtids(uint64_t transactions); /* as decisions compare them. Equal sets are one; gtids_free() frees them */
void gtids_free(void);
void gtids_forget(int first); /* those with this transaction or a later one, which will be others */

/* simulation_agent.c: an action, step by step */
extern struct facts usual; /* of a node with a server that has just been launched */
void action_begin(struct node *node, enum kind kind, struct node *candidate);
void action_step(struct node *node, struct action *action);
void action_kill(struct node *node);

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

/* simulation_judge.c: the laws */
void violated(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
void judge_commit(const struct node *node, int transaction);
void judge_opening(const struct node *node);
void judge_loss(const struct node *node, uint64_t removed); /* once they are gone */
void judge_end(void);

#endif
