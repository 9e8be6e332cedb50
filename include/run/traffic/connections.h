/* connections.h - commits that wait for an acknowledgement hold their clients' connections, and a client that gives up and comes again takes another one. When
 * all are taken, the replicas that would end the waiting cannot connect: so there are some more until they have. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* A replica finds a connection also while clients whose commits wait for it have taken all. */
void connections_tend(struct context *ctx, const struct facts *facts);
/* Makes room for the other nodes and the agent at the start of an election, if clients have taken nearly all connections. */
void connections_reserve(struct context *ctx, const struct facts *facts);
/* Makes room on a switchover's target for the clients that will be held, if they would take over half of max_connections. */
void connections_expect(struct context *ctx, const struct peer_facts *primary);
/* Tells whether that could give the limit `most`. */
bool connections_could_be_raised(uint64_t configured, uint64_t most);
/* Returns this node's max_connections without a raise by the agent, given its present value. */
uint64_t connections_configured(struct context *ctx, uint64_t most);
