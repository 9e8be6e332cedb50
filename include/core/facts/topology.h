/* topology.h - who the primary is, and from whom this node is to replicate. Pure. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"

/* The node that holds the role by its own word, with the highest epoch, not below what we have promised; NULL when none is known. */
const struct peer_facts *facts_primary(const struct facts *facts);
/* Tells whether the other nodes were looked at, and none of them is the primary. */
bool facts_without_primary(const struct facts *facts);
/* Tells whether a server's source has that node's address and port. */
bool source_is(const struct server_facts *server, const struct peer_facts *peer);
/* Tells whether a MariaDB replica that is still applying can follow a primary by starting its receiver again. That must be its source
 * already, and must not have reused a GTID of its relay log. Of three voters, one that has rolled commits back is elected only with the
 * reports of both others, and has fetched all that they hold. */
bool receiver_may_resume(const struct facts *facts, const struct peer_facts *primary);
/* This node replicates from the other site. */
bool facts_on_site(const struct facts *facts);
/* In the other site's place is the old primary of a database that is being adopted. Its commits may wait for these nodes. */
bool facts_adopts(const struct facts *facts);
/* Which of the two, for a sentence. */
const char *facts_site_words(const struct facts *facts);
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
bool facts_lone(const struct config *config); /* one instance only: no cluster to ask */
