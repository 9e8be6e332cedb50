/* decide_guard.h - what the guard does when its node drops out of the cluster: the mildest act that bounds stale reads. Pure. */
#pragma once

#include <stdint.h>

#include "core/facts/facts.h"

/* Where Pacemaker manages the resource. tests/golden/maintenance/table.txt has what follows from each way to turn that off. */
enum management {
	MANAGEMENT_UNKNOWN = 0, /* counts as MANAGEMENT_HERE */
	MANAGEMENT_HERE,
	MANAGEMENT_ELSEWHERE, /* this node is in maintenance: if it leaves the cluster, Pacemaker promotes another */
	MANAGEMENT_NOWHERE,   /* maintenance mode, or an unmanaged resource: no node is promoted until an administrator ends that */
};

struct guard_facts {
	enum management management; /* by the CIB that was last read, which is outdated on a node outside of the cluster */
	bool fenced;		    /* the others switch this node off before they promote, or quorum is to be ignored */
	bool freezes;		    /* Pacemaker leaves the primary running without quorum */
	enum tri quorum;
	bool corosync_hangs;   /* Corosync has not answered for as long as other nodes take to give a node up */
	uint64_t unsure_ms;    /* for how long Corosync has not said whether there is quorum */
	bool doubted;	       /* the node was outside of the cluster, and has not been back long enough to hear of an election */
	bool pacemaker_gone;   /* Pacemaker's controller was running, and has ended */
	uint64_t frozen_ms;    /* for how long the controller has neither answered nor used the processor */
	bool primary;	       /* the local server runs, and was made writable */
	bool superseded;       /* other nodes have promised a later epoch than this primary's (rule 10) */
	bool followed;	       /* half of the voters replicate from it now, so the others are too few for an election */
	bool followers_unknown; /* its server has not once let the guard in, to see who replicates from it */
	bool unchallenged;	/* the servers of half of the voters have just answered, and know of no later epoch */
	bool irreplaceable;    /* it is the only voter, or has unreplicated writes (rule 5), so no other node can be elected */
	uint64_t suspended_ms; /* for how long its clients have been suspended; 0: they are not */
	bool filter_failed;    /* they cannot be suspended */
	uint64_t local_failed_ms; /* for how long the guard has failed to stop local clients and events */
	bool lost;		  /* `systole force-quorum` has declared this node lost */
};

enum guard_action {
	GUARD_SERVE = 0,
	GUARD_SUSPEND,	 /* clients get no answer, and keep their sessions */
	GUARD_REFUSE,	 /* their connections are closed, and the server runs on */
	GUARD_STEP_DOWN, /* a primary's server is killed, and the virtual IP removed */
};

/* What is done about clients on the unix socket and about events, which no packet filter stops. */
enum guard_local_action {
	GUARD_LOCAL_SERVE = 0,
	GUARD_LOCAL_SUSPEND, /* their commits wait */
	GUARD_LOCAL_CLOSE,   /* and the socket is closed, because a read cannot be made to wait */
};

struct guard_verdict {
	enum guard_action action;
	const char *why;     /* NULL with GUARD_SERVE */
	bool ends_pacemaker; /* kill Pacemaker, or the other nodes would wait for it for ever */
	enum guard_local_action local;
	bool bars_peers; /* the other nodes are suspended too, except for the replicas that are connected */
};

/* Tells whether this node is in maintenance, in whichever way. Then no monitor here acts on what it finds. */
bool guard_in_maintenance(const struct guard_facts *facts);
/* Tells whether an administrator has stopped Pacemaker on a node in maintenance, which still has quorum. */
bool guard_lacks_only_pacemaker(const struct guard_facts *facts);
/* Tells whether a primary that is outside of the cluster can be sure that no other one serves. */
bool primary_is_the_only_one(const struct guard_facts *facts);
/* Returns why the other nodes may be deciding without this one now, or NULL. */
const char *why_not_in_cluster(const struct guard_facts *facts);
/* Decides whether clients may reach the local server, and whether that server or Pacemaker must be killed. */
struct guard_verdict decide_guard(const struct guard_facts *facts);
