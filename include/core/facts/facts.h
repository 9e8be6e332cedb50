/* facts.h - everything that an action may know when it decides: what was seen, never what was concluded. UNKNOWN is the zero value of
 * every field that is observed. Pure; a set of facts can be written as one line and read back, which is what tests/golden is made of. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "core/facts/record.h"
#include "core/tls/tls_offer.h"

enum tri {
	TRI_UNKNOWN = 0,
	TRI_NO,
	TRI_YES,
};

enum server_state {
	SERVER_UNKNOWN = 0,
	SERVER_DEAD,	 /* no process */
	SERVER_STARTING, /* a process that does not listen yet: start, crash recovery */
	SERVER_UP,	 /* answers */
	SERVER_BUSY,	 /* does not answer in time, or is full, but its process goes on working */
	SERVER_FROZEN,	 /* does not answer and its process does nothing */
	SERVER_KILLED,	 /* none of its threads does anything more; its process ends when its disk lets it */
};

enum thread_state {
	THREAD_UNKNOWN = 0,
	THREAD_STOPPED,
	THREAD_CONNECTING, /* the receiver only */
	THREAD_RUNNING,
};

enum role {
	ROLE_UNKNOWN = 0,
	ROLE_REPLICA,
	ROLE_PRIMARY,
	ROLE_RECOVERING, /* its server is not up yet, or its data is being copied: cannot report */
	ROLE_LEAF,	 /* a replica that does not vote: a node attribute says whom it replicates from */
	ROLE_WITNESS,	 /* has no server: it keeps promises and the record, see witness.h */
};

/* The last binary log of a server that died as the primary, compared with what the new primary has. */
enum tail_state {
	TAIL_UNKNOWN = 0,
	TAIL_NONE,  /* the primary has everything */
	TAIL_CUT,   /* it lacks what stands at the end, from tail_at on */
	TAIL_OTHER, /* what it lacks does not stand at the end, or that cannot be seen, or the server has to cut it off itself */
};

/* What has happened to a server's transactions since the monitor before this one. */
enum rewrite {
	REWRITE_UNKNOWN = 0,
	REWRITE_NONE,
	REWRITE_BACK,  /* it has forgotten some: RESET MASTER */
	REWRITE_AHEAD, /* it counts some that it has never logged: a dump has set gtid_purged */
};

/* Why a node may lack commits that it has acknowledged; the graver cause comes later. What cannot be told is DATA. A released agent
 * publishes none, and counts as it always has. */
enum amnesia {
	AMNESIA_NONE = 0,
	AMNESIA_POWER,	 /* nothing shows that its relay log was synced: the end of that may be gone, but not that of its binary log */
	AMNESIA_DATA,	 /* its binary log was truncated, or it holds less than it did */
	AMNESIA_RESTORE, /* `systole restore` has put its data there, while there was no primary */
};

/* What this server answers. */
struct server_facts {
	enum server_state state;
	enum tri denied;	 /* YES: it lets in neither the administration account nor root */
	enum tri refuses;	 /* YES: that, or it answers the agent with another error: it does not hang */
	enum tri writable;	 /* clients may write */
	enum tri agent_writable; /* MySQL: the agent may, super_read_only is off */
	uint64_t server_id;	 /* of a server that is to be launched: the one that it will get */
	char *uuid;		 /* MySQL's server_uuid; MariaDB's server_id as text */
	uint64_t series;	 /* of its version: 1011 for 10.11, 907 for 9.7; 0: not known */
	enum gtid_flavour flavour;
	struct identity identity; /* in its data */
	enum tri identity_known;
	enum tri admitted;  /* this process was seen to be empty, or to have the cluster's data */
	enum tri scheduler; /* the event scheduler runs */
	enum tri unguarded; /* it lacks Systole's plugin, and needs it */
	struct gtid_set *executed;
	struct gtid_set *purged;   /* of that, what is in none of its binary logs */
	uint64_t domain;	   /* MariaDB: of its own transactions */
	struct gtid_set *received; /* NULL: unknown, or it never had a source: see has_source */
	enum tri has_source;	   /* a source is configured, whether connected or not */
	char *source_host;
	uint64_t source_port;
	enum tri auto_position; /* by GTID */
	enum thread_state receiver, applier;
	char *receiver_error; /* NULL: none */
	enum tri receiver_denied; /* its source refuses the account */
	char *applier_error;
	char *filter;	  /* what a replication filter says; NULL: none, or it has no source, and so nothing goes through one */
	enum tri drops;	  /* that filter drops rows, and the source is the cluster's own */
	char *channels;	  /* running replication connections that are not the cluster's, with commas between them; NULL: none */
	uint64_t lag_s;	  /* behind its source, as the server says */
	uint64_t delay_s; /* it applies nothing that is younger */
	uint64_t relay_bytes;
	enum tri lagging; /* lag_s is beyond max_lag and the delay; UNKNOWN when the server cannot tell */
	/* What it has received and not applied, as this action has seen it so far: */
	uint64_t left_ms;  /* it will take so long, as fast as it goes; 0: not known yet */
	uint64_t still_ms; /* so long it has not become less than it was before */
	enum tri lock_known;
	char *lock;			/* that the applier waits for, and a client may hold; NULL: none */
	char *keyless;		 /* large tables without a key, in which an applier searches for every row; NULL: none, or not asked for */
	enum tri plugin_missing; /* of semi-sync */
	enum tri source_on, replica_on; /* both sides of semi-sync */
	uint64_t wait_count;		/* acknowledgements that a commit waits for */
	enum tri syncs_commits;		/* to its binary log and its redo log */
	enum tri syncs_each_event;	/* of its relay log, by itself */
	enum tri sync_failed;		/* of its relay log, so its acknowledgements are held for good */
	enum tri lossless;		/* it waits before others see the commit, without end, and also while no replica is connected */
	uint64_t clients;		/* connected semi-sync replicas */
	enum tri replicas_known;	/* the three that follow were seen */
	uint64_t ours;			/* replicas' sessions of the replication account, which is the cluster's own */
	uint64_t foreign;		/* those of other accounts, but for what is seen not to acknowledge */
	enum tri foreign_acknowledge;	/* YES: that is seen; UNKNOWN: this server does not tell */
	uint64_t lasting;		/* statements that have been under way for a second, or wait */
	uint64_t waiting;		/* commits that wait for an acknowledgement now */
	enum tri waiting_known;
	uint64_t acknowledged; /* commits that were acknowledged by replicas since the server started */
	uint64_t unheard;      /* and those that have ended without that */
	uint64_t data_epoch;   /* the highest mark in what it has executed; 0: none, or not known */
	enum tri data_epoch_known;
	enum tri user_data;   /* a schema that is not the server's own */
	enum tri accounts;    /* the configured accounts exist */
	enum tri accounts_lapse; /* one of them is locked, its password will expire, or it demands another certificate than it should */
	enum tri copy_wanted; /* another node asks for a copy of this server's files */
	enum tri drill_wanted; /* a command asks for a drill, by a node attribute */
	uint64_t pages_wanted; /* the session that asks for a check of its pages; 0: none */
	uint64_t sessions;    /* of clients, that have done nothing new for a second; once writes are closed: those of before with a
			       * statement or a transaction under way */
	enum tri sessions_known;
};

/* In place of a node's name: what the parameter of this name says. */
#define SITE_NAME "other_site"
#define OLD_PRIMARY_NAME "old_primary" /* stands where the other site does */
#define OUTSIDE_NAMES SITE_NAME " " OLD_PRIMARY_NAME

/* In place of a node's name: whichever is the primary. */
#define SOURCE_PRIMARY "primary"
#define SOURCE_NONE "*" /* it is to be a leaf, and is none: two nodes must vote */

/* What an administrator has said of a node's part in elections. */
enum preference {
	PREFERENCE_UNKNOWN = 0,
	PREFERENCE_NEVER, /* it votes and hands over what it has, and is not promoted */
	PREFERENCE_AVOID, /* promoted when nobody else can be */
	PREFERENCE_NEUTRAL,
	PREFERENCE_PREFER,
};
/* UNKNOWN: it is none of the four. */
enum preference preference_parse(const char *name);

/* What another node has published, and what its server answered when it was asked. */
struct peer_facts {
	char *name;
	enum role role;
	uint64_t epoch;	   /* of its promotion, when it is the primary */
	uint64_t promised; /* its highest promise, as of its last action outside of a round */
	char *address;
	uint64_t port;
	uint64_t server_id;
	uint64_t series;
	enum gtid_flavour flavour;     /* UNKNOWN: a released agent does not publish it */
	struct identity identity;      /* of its cluster, by its local file */
	struct identity data_identity; /* in its data */
	enum tri accept_data, unguarded; /* see struct facts */
	enum tri data;	      /* its server has transactions or schemas of its own */
	enum tri reads;	      /* it may serve reads */
	enum tri diverged;    /* so it says, and keeps what it has */
	enum tri worker;      /* its server is being brought back, or its data copied */
	enum tri ill;	      /* a primary that is to hand over, for it ends no commits; see also facts_replica_ill() */
	enum tri disk_fault;  /* its disk takes no writes at all, so it acknowledges nothing; a slow one is only ill */
	enum tri stopped;     /* its applier has an error, so it is no candidate */
	enum tri damaged;     /* one of its pages is */
	enum tri pages_clean; /* see struct facts */
	uint64_t generation;  /* see generation.h */
	enum amnesia amnesia; /* see struct facts */
	uint64_t amnesia_epoch;
	enum tri no_address;  /* the virtual IP cannot run there */
	enum tri loading;     /* see struct facts */
	char *channels;
	char *source;	      /* see struct facts */
	enum tri witness;     /* its node attribute makes it one */
	struct record record; /* the newest that it has stored */
	enum tri released;    /* see struct facts; published only where there is a witness */
	struct tls_offer tls;
	enum tri assumes_adaptive; /* its agent takes an unset durability for adaptive in every cluster */
	enum tri clean;	      /* no member of the cluster, and fenced or properly left: runs nothing */
	enum tri idle;	      /* a member without an instance: before it has one again it reads the record in the CIB */
	enum tri maintenance; /* its node is in maintenance: Pacemaker notifies it of no election, so it cannot report */
	/* its report in the present round, see doc/internals/protocol.md rule 2 */
	uint64_t report_epoch; /* its promise for the candidate; 0: none */
	char *report_candidate;
	struct gtid_set *held;	  /* received and executed; NULL: it has only promised */
	struct gtid_set *applied; /* executed */
	enum tri broken;	  /* YES: its applier has stopped with an error, so it hands over no more than it has applied */
	enum tri reluctant;	  /* YES: others are to be promoted before it */
	enum tri left;		  /* YES: its notification is over: it neither fetches nor attaches before the next action */
	uint64_t data_epoch;	  /* as above, of applied */
	enum tri data_epoch_known;
	/* asked over SQL: the primary, and the node that a leaf is to replicate from; while there is no primary, the other site */
	enum tri asked; /* YES: the five below are true now; NO: it did not answer */
	struct gtid_set *position;
	struct gtid_set *purged; /* what its binary logs no longer have; NULL: it does not say */
	char *uuid;
	uint64_t waiting; /* its commits, for acknowledgements */
	enum tri committing; /* replicas may have transactions of its own that are not yet in its position */
	uint64_t clients; /* replicas that are connected to it and acknowledge */
	char *obstacle;	  /* what a switchover would hold up, or lose; NULL: nothing, or not asked for */
	char *ask_error;
	enum tri denied; /* it has refused the account */
	uint64_t unproved_epoch; /* by its markers, the last epoch that began without proof; 0: none */
};

/* This server's binary logs; seen now and then. */
struct binlog_facts {
	enum tri wanted; /* by its options the server purges them by itself */
	enum tri expire; /* it does; NO: while the agent holds that back */
	enum tri scarce; /* their disk will soon be full */
	enum tri unarchived; /* the archive is late, and may need them */
	enum tri known;	 /* the two that follow were seen */
	uint64_t bytes;	 /* of all together */
	uint64_t age_ms; /* since the oldest one was last written */
};

/* A small write to a disk of the server's, which a process tries that nobody waits for. */
enum disk_state {
	DISK_UNKNOWN = 0, /* nobody has asked, or the file system does not tell */
	DISK_WAITS,	  /* it has not ended yet */
	DISK_WRITES,
	DISK_FULL,
	DISK_READ_ONLY,
	DISK_BROKEN, /* it gives I/O errors */
};

struct disk_facts {
	enum disk_state state;
	char *directory;
	uint64_t ms;		  /* the write took so long, or has waited for so long */
	enum tri counted;	  /* the others are known */
	uint64_t requests, bytes; /* that the disk has completed in that time, for everybody */
	uint64_t limit_ms;	  /* the parameter disk_timeout */
	uint64_t delayed_ms;	  /* the process that tries it had no processor for so long */
};

/* Clients whose writes do not end, on a server that answers. Only such as have waited for a while count. On a replica: its appliers. */
struct grey_facts {
	uint64_t ms;	    /* since a monitor first saw one, and so did all monitors after it; 0: there is none */
	uint64_t ill_ms;    /* and since one first saw the disk to be ill besides */
	uint64_t ill_looks; /* so many monitors: a machine that stood still finds everything late, once */
	uint64_t still_ms;  /* no transaction has ended since */
	enum tri idle;	    /* in that time, or for seconds, the server has done next to nothing, and not for want of a processor */
	uint64_t lock_ms;   /* they wait for a lock that all writes need: so long; 0: they do not */
	enum tri tangled;   /* an applier waits for an earlier one, and holds a lock that this one needs */
	enum tri own_lock;  /* it is that of a backup or a copy by Systole */
	char *holder;	    /* the session that has it: its number, account and host; NULL: the server does not say */
	char *statement;    /* on a replica: the beginning of the statement that is being applied; NULL: not known */
};

/* After a network outage the nodes come back one by one. A node that has regained quorum waits so long for the others. */
#define REJOIN_MS 3000

struct facts {
	struct server_facts server;
	struct disk_facts disk;
	struct grey_facts grey;
	struct binlog_facts binlogs;
	/* the local file */
	enum role local_role;	/* PRIMARY: it was opened for writes and never properly closed */
	uint64_t promised;	/* highest epoch this node has promised */
	uint64_t primary_epoch; /* the epoch in which it was opened */
	struct record record;	/* the newest that this node has stored */
	struct identity identity; /* of the cluster */
	enum tri accept_data;	  /* a restore or a person has said that this node's data is to become the cluster's */
	enum tri state_was_foreign; /* the data came together with another cluster's state */
	/* its history */
	uint64_t generation; /* see generation.h */
	enum rewrite rewrite;
	enum rewrite rewritten;	  /* what has begun this generation, where that was here */
	enum tri loading;	  /* and the session that did it may still write, past the binary log */
	enum tri unreplicated;	  /* as the primary it may have acknowledged commits that no replica has; this outlasts a boot */
	enum tri commits_escaped; /* since the monitor before this one some have ended that no replica had acknowledged: by a KILL */
	enum tri written_here;	  /* a replica has executed something since then that it has not received */
	enum amnesia amnesia;	  /* until it has caught up */
	uint64_t amnesia_epoch;	  /* the last epoch of which it may have forgotten commits */
	char *mismatch;		  /* how its epoch markers differ from the primary's; NULL: no difference was seen */
	char *gap;		  /* says which GTIDs or rows replication has passed over; NULL: none were seen */
	char *drift; /* says which table is proved to differ from the primary's, while another replica's does not; NULL: none */
	enum tri differs;	   /* a comparison has proved that its data differs from the primary's, and none has matched it since */
	enum tri objects_differ;   /* the same of its accounts, routines or definitions */
	enum tri dispute_turned;   /* the primary has changed to a node that differed, or may have, and this one has not matched it since */
	enum tri divergence_noted; /* an earlier comparison has found it diverged, and nothing has ended that since: see standing.h */
	char *divergence;	   /* the evidence in that note; NULL: none */
	/* By that note, its applier has stopped at a row that differs, and is past it when it has executed this many transactions; 0: it has
	 * not stopped. A restart forgets the error itself. */
	uint64_t differing_row_until;
	enum tri was_outdated; /* by that note, it is of an earlier generation than the primary was */
	/* the host */
	struct tls_offer tls;
	enum tri datadir_empty;
	char *stranger;	       /* a server that this resource has not started works there: what ends it; NULL: none */
	enum tri damaged;      /* the server has given up twice in this action, and its log says that its files are corrupt */
	enum tri undo_refused; /* it has given up in this action because it cannot undo what nobody may have acknowledged */
	char *damage;	       /* what was seen to be damaged, as damage_text() says it; NULL: nothing was */
	char *differing;       /* with damage: the nodes whose rows are known to differ, with blanks between them; NULL: none */
	enum tri pages_clean;  /* YES: this data has had a whole check of its pages, and no damage is known */
	enum tri filling;      /* a copy into its data directory was begun and has not ended; what cannot be told is YES here */
	enum tri leaving;      /* its data is on the way out of the directory: some of it may be gone */
	/* of such a copy, when it was made of files: */
	enum tri copy_whole;	/* it stands beside, complete and checked, and is yet to be put in place */
	enum tri copy_placed;	/* it is in place, and the server is yet to be told where it was taken, or to show that it is whole */
	enum tri aside;		/* the data that a copy has replaced is still there */
	enum tri crowded;	/* and its disk is nearly full */
	uint64_t copies_failed; /* one after the other */
	char *copy_error;	/* the last one's */
	uint64_t copy_remedy;	/* of that, as in struct error */
	uint64_t replaced;	/* how often its data was given up since it was in sync */
	uint64_t rebuilds;	/* for divergence, see run/node/rebuilds.h */
	uint64_t rebuilds_alike; /* of those, with the cause of the last one */
	char *rebuild_cause;
	enum tri copy_due;	/* so long ago that it may be tried again */
	enum tri fill_asked;	/* an operator asks for a copy */
	enum tri donating;	/* a process of ours hands out a copy */
	enum tail_state tail;
	uint64_t tail_at;    /* bytes */
	uint64_t tail_count; /* transactions */
	enum tri worker;     /* a detached worker of ours is alive */
	enum tri same_boot;  /* since the last promotion that this node was told of; NO: others may have lost their power with it */
	enum tri shutdown_sent;
	enum tri deadline_near;	      /* this action must come to an end */
	enum tri moment_over;	      /* whoever takes part in this round at the same time would have been seen by now */
	enum tri patience_over;	      /* the bounded wait for what others should do is over */
	uint64_t close_failures;      /* how often closing writes was refused in this action */
	enum tri cut_since_failure;   /* sessions were cut since closing writes was refused last */
	enum tri diverged_twice;      /* the difference from the primary was seen for longer than a commit can be under way */
	enum tri sysvars_set;	      /* of the present role, in this action */
	enum tri source_set;	      /* this action has told the server from whom it replicates */
	enum tri published;	      /* what others see of this node is what is true now */
	enum tri round_begun;	      /* this action has promised for this round */
	enum tri reported;	      /* its report says what is true now */
	uint64_t killed_ms;	      /* since a demotion left its server killed, and not yet ended; 0: none did */
	char *killed_for;	      /* why it did */
	enum tri disconnected_before; /* the monitor before this one already saw it without its source */
	uint64_t disconnected_ms;     /* since a monitor first saw it without its source; 0: it has it */
	uint64_t behind_still_ms;     /* for so long it has lacked transactions of the primary, and come no closer; 0: it is not stalled */
	uint64_t promotions_failed;   /* here, since it has followed a primary last */
	enum tri reads_before;	      /* its attribute says that it may serve reads; UNKNOWN: there is none yet */
	enum tri kept_voting;	      /* its attribute makes it a leaf, but too few others would vote */
	enum tri detached;	      /* this is the detached worker itself */
	enum tri opened_now;	      /* this action has created the accounts: nobody can have attached yet */
	uint64_t sessions_left; /* up to this id they are of clients that were idle when writes were closed, and are to end; 0: none */
	/* the cluster */
	enum tri stalled;	/* commits wait, and none was acknowledged since the look before */
	enum tri stuck;		/* for so long that whoever seems to be connected does not acknowledge */
	enum tri copy_held_up;	/* a copy of this primary for another node waits for those commits */
	enum tri outsiders_cut; /* this action has ended their sessions */
	char *outsider;		/* not long ago, this one acknowledged commits and was cut off: its host and account; NULL: none */
	enum tri applier_tried; /* not long ago it was started again after an error */
	enum tri back_failed;	/* not long ago, connected replicas did not acknowledge the mark that would have ended being alone */
	enum tri told;		/* the CIB has this very record */
	enum tri released;	/* under this very record the agent has released commits: a majority had stored it */
	enum tri alone_asked;	/* `systole run-alone` asks this primary for a waiver, under this very record */
	enum tri marked;	/* this action has written a mark: YES, it was acknowledged; NO, not in time */
	enum tri marker_stalled; /* that one has not even reached the server's own binary log */
	enum tri managed;	/* NO: an administrator has told Pacemaker to leave this resource to him */
	enum tri quorum;
	enum tri rejoining;	  /* the guard has seen this node without quorum within REJOIN_MS */
	enum tri primary_heard;	  /* Corosync is unstable, and the guard has reason to think that the primary works */
	char *address_fault;	  /* why the virtual IP cannot run on this node; NULL: nothing is known against it */
	enum tri synced;	  /* two nodes: this one has stored its peer's record since it joined the cluster */
	char *switchover_refused; /* not long ago, why; NULL: it was not */
	enum tri chosen;	  /* a person has named this node in `systole switchover`, although it differs */
	enum tri refused_before;  /* not long ago this node has refused this switchover, and it is wanted all the same */
	uint64_t delay_s;	  /* its node attribute: what the delay of its server is to be; for leaves */
	char *source;		  /* its node attribute: it is to be a leaf of that node, or of SOURCE_PRIMARY; NULL: it votes */
	enum tri witness;	  /* this node runs as one */
	enum preference preference;
	enum tri preferred_elsewhere; /* another node is to be preferred */
	enum tri peers_known;	      /* the others' attributes were read; UNKNOWN: nobody has tried */
	enum tri nodes_known;	      /* the same for all nodes that the cluster has, and whether they are clean or idle */
	struct peer_facts *peers;
	size_t peer_count;
	/* The address of another cluster with the same data: no node of this one. Its name is NULL: there is none. */
	struct peer_facts site;
};

void facts_clear(struct facts *facts);
void server_facts_clear(struct server_facts *server);
/* Forgets all of a peer but its name and what the CIB says of it. */
void peer_facts_reset(struct peer_facts *peer);
struct peer_facts *facts_peer(struct facts *facts, const char *name);		  /* added when it is new */
const struct peer_facts *facts_find(const struct facts *facts, const char *name); /* the other site, too */

/* "server.state=up server.writable=no node2.role=primary ...": fields that are UNKNOWN, 0 or NULL are left out. */
char *facts_format(const struct facts *facts);
/* flavour: of the sets. The caller clears; on an error the sentence names the field. */
[[nodiscard]] int facts_parse(const char *line, enum gtid_flavour flavour, struct facts *ret, struct error *err);

/* Of the sets that are known; UNKNOWN: there is none. */
enum gtid_flavour facts_flavour(const struct facts *facts);

const char *tri_name(enum tri value);
const char *role_name(enum role value);
enum role role_parse(const char *name);
const char *amnesia_name(enum amnesia value);
/* Returns NONE for NULL, and DATA for a name that is not known. */
enum amnesia amnesia_parse(const char *name);
const char *flavour_id(enum gtid_flavour flavour);
enum gtid_flavour flavour_of_id(const char *name);
/* Reads a value of read_only: 0 or 1, and from MariaDB 12 on OFF, ON, NO_LOCK or NO_LOCK_NO_ADMIN. */
enum tri tri_read_only(const char *value);
static inline enum tri tri_of(bool value)
{
	return value ? TRI_YES : TRI_NO;
}

/* Received and executed together; NULL when either is unknown. The caller frees. */
struct gtid_set *server_held(const struct server_facts *server);
/* YES only when everything received is executed. */
enum tri server_drained(const struct server_facts *server);
/* How many transactions it has received and not executed; 0 also when that is not known, see server_drained(). */
uint64_t server_left(const struct server_facts *server);
