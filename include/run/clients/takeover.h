/* takeover.h - what a node does for the clients of a virtual IP that it takes over. */
#pragma once

#include "run/clients/exchange.h"

struct virtual_ip {
	struct ip ip;
	int syns;		/* -1: this node neither has it nor expects it */
	bool held;		/* it has it */
	struct connections old; /* of the previous holder, while this node expects it */
	unsigned int tickles;	/* that are still to be sent */
	uint64_t due_ms;	/* when the next is due, or the expectation ends; 0: never */
};

/* Draws the clients' packets to this node, which is being promoted, to collect their SYNs. TCP would repeat those only after seconds. */
void takeover_expect(struct virtual_ip *address, const struct exchange *exchange);
/* Keeps a SYN that has come while the address is expected. */
void takeover_collect(struct virtual_ip *address, const struct connection *connection);
/* Notices that the address has come or gone, and returns true if it has come. Then it prompts the clients. It announces the address
 * before, unless that has been here for a while, or they would answer to the old node. */
bool takeover_observe(struct virtual_ip *address, const struct exchange *exchange, bool announces);
/* Prompts the clients anew, from now on. Their answers reach a routed address only once the provider has moved it. */
void takeover_repeat(struct virtual_ip *address);
/* Does what is due. */
void takeover_tend(struct virtual_ip *address, const struct exchange *exchange);
