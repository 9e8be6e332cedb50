/* guard_peers.h - what the guard finds out about the other nodes while Corosync cannot tell. */
#pragma once

#include "base/str.h"
#include "core/facts/facts.h"
#include "io/proc.h"
#include "run/node/context.h"
#include "run/node/local.h"

#define REPLICATION_SILENT_MS 2400 /* a replica that a released agent has set up gets a heartbeat every two seconds */

#define FOLLOWERS_MAX 64

struct guard_peers {
	struct facts known;	  /* name, address, port and role of each node that has ever published them */
	char *addresses, *voters; /* numeric: of all those nodes, and of the voters */
	struct strbuf primary;	  /* and of the one that was last seen as the primary */
	size_t asked;		  /* how often one was asked for its epoch */
	uint64_t resolve_ms;	  /* when to resolve the names again */
	char *stored;		  /* the names and addresses that peers_file was made of; NULL: it is to be made anew */
	/* The remote ports of the replicas' connections, by the last look at the local server's sessions. */
	unsigned int ports[FOLLOWERS_MAX];
	size_t port_count;
	bool ports_known;
};

/* Remembers the nodes in `others`, whose attributes vanish when they are cut off. */
void guard_peers_remember(struct guard_peers *peers, const struct facts *others);
/* Writes the nodes that run a server now into peers_file, for the tracker, which must not wait for Pacemaker or a name server. */
void guard_peers_store(struct guard_peers *peers, const struct context *ctx, const struct facts *others);
/* Remembers the nodes in that file, for a new guard that cannot ask Pacemaker. */
void guard_peers_recall(struct guard_peers *peers, struct context *ctx);
/* Counts the voters whose replication connection to the local server is alive. A voter closes it before it reports in an election.
 * Silent connections are closed, because MariaDB 10.11 stalls all logins when a replica reconnects while they are open.
 * If the server does not let the guard in, as when it is full, the connections of the last look are counted. */
uint64_t guard_peers_following(struct guard_peers *peers, struct context *ctx, const struct proc *server);
/* Asks the server of one node, each call of the next, and tells whether it has this database with a later epoch than `local`'s. */
bool guard_peers_have_elected(struct guard_peers *peers, struct context *ctx, const struct local_state *local);
/* Counts the voters whose servers have answered the last such question, and had no later epoch. */
uint64_t guard_peers_answering(const struct guard_peers *peers);
void guard_peers_forget_answers(struct guard_peers *peers);
/* Asks the other voters' servers, and tells whether `needed` of them have this database and no later epoch than `local`'s. */
bool guard_peers_keep_epoch(const struct guard_peers *peers, struct context *ctx, const struct local_state *local, uint64_t needed);
/* Makes a replica's receiver reconnect about once a second while its source is silent. TCP's back-off would double the outage. */
void guard_peers_reconnect(const struct guard_peers *peers, struct context *ctx);
