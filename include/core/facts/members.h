/* members.h - which nodes are voters, and how many there should be. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"

/* The newest record that anybody has stored; epoch 0: none. */
const struct record *facts_record(const struct facts *facts);
/* Tells whether a node runs as a witness, or is missing and has the attribute. */
bool peer_is_witness(const struct peer_facts *peer);
/* Returns how many nodes are witnesses, this one included. */
uint64_t witness_count(const struct facts *facts);
/* Tells whether it is a database node that votes, or may be one. */
bool may_vote(const struct peer_facts *peer);
/* Tells whether it has published neither a server nor a worker, as a stop does. */
bool peer_has_stopped(const struct peer_facts *peer);
/* Tells whether it is a database node that is up and votes. */
bool votes_here(const struct peer_facts *peer);
/* Instances that there should be, or are, without leaves and witnesses. */
uint64_t facts_database_voters(const struct config *config, const struct facts *facts);
/* The same, and the witness of two. */
uint64_t facts_members(const struct config *config, const struct facts *facts);
/* Voters that are there, and that the newest record does not name: what was acknowledged before it may be on none of them. */
uint64_t facts_unnamed(const struct config *config, const struct facts *facts);
