/* decide_round.h - the round in pre-promote (doc/internals/protocol.md, rules 2 to 6): every survivor stops receiving, promises, reports; the candidate reaches the
 * best and applies everything; the others attach to it, before anything is opened. A busy Pacemaker runs the notifications one after the other
 * (its load limit), so each waits for the others only a moment: what could not be done here, promote does, and the others attach after it. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* pre-promote: the round of doc/internals/protocol.md, rules 2 to 6. The candidate is config->instance.notify_promote. */
struct verdict decide_round(const struct config *config, const struct facts *facts);
/* Before a round: clients write here, and Pacemaker, which takes this node for a replica, promotes another one. */
bool round_needs_demotion(const struct config *config, const struct facts *facts);
/* After a round, on the candidate: another node is to have its turn, see facts_ready_sooner(). */
bool round_gives_way(const struct config *config, const struct facts *facts);
/* Tells whether this candidate's election has to be repeated, because nodes still expect the primary back. `unstable`: the network was so
 * when the election began. */
bool round_is_premature(const struct config *config, const struct facts *facts, bool unstable);
/* Tells whether this candidate lacks what it cannot fetch, while the last primary is on its way back, whose report settles that. */
bool round_awaits_last_primary(const struct config *config, const struct facts *facts);
/* Tells whether the promotion of this candidate would wait for an applier: its own, or that of a node from which it has to fetch. */
bool round_awaits_applier(const struct config *config, const struct facts *facts);
/* After a round, on a voter: nothing is left for it to do when the candidate has been promoted. */
bool round_settled(const struct config *config, const struct facts *facts);
/* Above all that anybody is seen to have promised, recorded or written. */
uint64_t facts_epoch_next(const struct config *config, const struct facts *facts);
