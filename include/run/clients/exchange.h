/* exchange.h - the nodes' trackers tell each other of their clients' connections, by UDP. */
#pragma once

#include "core/clients/connection.h"

#define EXCHANGE_PEERS 64

struct exchange_peer {
	char *name;
	struct ip address;
	uint64_t cookie, echo; /* ours for it, and its own for us; echo 0: not heard yet */
	uint64_t heard_ms;     /* when it last proved itself */
	uint64_t awaited_ms;   /* the same, or when it became current */
	uint64_t listed_ms;    /* when it last told of a connection */
	uint64_t holding_ms;   /* and of one that it holds for a switchover */
	bool current;	       /* the cluster has it now */
	uint32_t round;
	struct connections lists[2]; /* of that round, and of the one before: a round may be cut short */
};

struct exchange {
	int fd;
	uint16_t port;
	uint32_t sender, round;
	bool newcomer; /* a peer's tracker has started, and has no list yet */
	struct exchange_peer peers[EXCHANGE_PEERS];
	size_t count;
};

/* Takes the current peers from lines of "NAME ADDRESS". The lists of the others are kept, because a dead primary is among those. */
void exchange_peers_set(struct exchange *exchange, const char *lines);
/* Sends connections to all peers. Without any it sends a greeting, which also keeps stateful firewalls open. */
void exchange_send(const struct exchange *exchange, const struct connection *items, size_t count);
/* Reads the datagrams that have come, and keeps the connections of those that a peer has sent. */
void exchange_receive(struct exchange *exchange);
/* Appends all connections to an address that the peers have told of. */
void exchange_collect(const struct exchange *exchange, const struct ip *server, struct connections *list);

/* Tells whether the peer that had clients last is being demoted, or has fallen silent within the last minutes. */
bool exchange_holder_leaves(const struct exchange *exchange);
