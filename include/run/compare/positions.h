/* positions.h - ties what a node has shown to what the reference has shown, by their positions. Sets of nodes are as in sessions.h.
 *
 * While the reference holds something still, a node that has passed both positions_await_held() and, after it was read,
 * positions_await_contained() has applied each change of it that the reference has, and no other. */
#pragma once

#include <stdint.h>

#include "run/compare/sessions.h"

/* Gives the nodes a second to reach the reference's position. It proves nothing, but makes a match likely. */
uint64_t positions_await(struct sessions *sessions, uint64_t nodes);
/* Gives them a tenth of a second to apply each transaction whose rows may be visible on the reference. */
uint64_t positions_await_held(struct sessions *sessions, uint64_t nodes);
/* Gives the reference a tenth of a second to have each transaction whose rows may be visible on a node. After a failover it has not. */
uint64_t positions_await_contained(struct sessions *sessions, uint64_t nodes);
/* Lets the nodes drop out whose position may count changes that they have not made: their replication is stopped, or filtered. */
uint64_t positions_trusted(struct sessions *sessions, uint64_t nodes);
