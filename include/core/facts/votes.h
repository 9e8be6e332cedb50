/* votes.h - who votes, how many must acknowledge or report, and which record counts. Pure. */
#pragma once

#include <stdint.h>

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/members.h"
#include "core/facts/record.h"

/* Whether this node, as a replica, is to acknowledge commits; UNKNOWN: as before. */
enum tri facts_acknowledges(const struct config *config, const struct facts *facts);
bool facts_acknowledging_wrongly(const struct config *config, const struct facts *facts);

uint64_t facts_voters(const struct config *config, const struct facts *facts);
/* Of whom an election needs enough reports: those that the record names, and these. */
uint64_t facts_electors(const struct config *config, const struct facts *facts);
/* Those that are there. Also all that were named before, unless record says that an acknowledged mark was written: then only as many as it has
 * voters. */
void facts_name_voters(const struct config *config, const struct facts *facts, struct record *record);
/* N of a record that follows an acknowledged mark. */
uint64_t facts_voters_marked(const struct config *config, const struct facts *facts);
uint64_t facts_acknowledgers(const struct config *config, const struct facts *facts);
uint64_t facts_reports_needed(const struct config *config, const struct facts *facts);
/* Rule 5: the record that keeps this node from being promoted, or NULL. */
const struct record *facts_bound(const struct config *config, const struct facts *facts);
/* YES: replicas that are no nodes of the cluster acknowledge commits. What they acknowledge, a mark too, says nothing of the voters. */
enum tri facts_outsiders(const struct facts *facts);
/* Whether the mark that this action has written was acknowledged, and by voters. */
enum tri facts_marked(const struct facts *facts);
/* Rule 8: a majority of the voters has stored this node's record and promised nothing higher. */
bool facts_confirmed(const struct config *config, const struct facts *facts);
/* Each node that may have an instance after this one has stored this node's record, or will hear of it before it has one. */
bool facts_heard_by_all(const struct facts *facts);
bool facts_clean_known(const struct facts *facts);
/* It took writes alone: it is to be the primary whatever its attributes say, until another has all of it. */
bool facts_indispensable(const struct config *config, const struct facts *facts);
/* Its promise was lost, and too few others are there to say what it may have been. */
bool facts_forgetful(const struct config *config, const struct facts *facts);
/* Rule 11: the node that has promised, recorded or opened a later epoch than this primary's, or NULL. */
const struct peer_facts *facts_superseding(const struct facts *facts);
/* The same, as a record says it, also of this very epoch with another primary. */
const struct record *facts_superseding_record(const struct config *config, const struct facts *facts);

bool confirmed(const struct config *config, const struct facts *facts, bool told);

/* Somebody was elected, and this node has promised nothing: it was not there, or what it had promised has gone with its disk. */
bool may_have_forgotten(const struct config *config, const struct facts *facts);

/* The highest promise of so many others that one of them has taken part in whatever this node has forgotten; 0: they are not there. One that
 * was fenced counts: then a primary that was cut off would have been, too. */
uint64_t promise_of_others(const struct config *config, const struct facts *facts);
