/* decide_join.h - whether a node may become a replica with the data that it has, or must be provisioned first. Pure. */
#pragma once

#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "core/replica/difference.h"

/* The primary's mark was acknowledged, or it is one of two, and enough nodes are whole that an election is possible without this one; or
 * only the primary could be elected anyway. */
bool facts_others_have_all(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* The same, or it is this node's turn: so many have diverged that they are filled one after the other. */
bool facts_may_replace(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* Another node whose data is on the way out, or gone, and which is not filled yet; NULL: none. */
const struct peer_facts *facts_without_data(const struct facts *facts);

/* Each copy costs its donor something, and what fails so often does not mend itself. */
#define COPIES_MAX 5
/* A node that diverges is rebuilt so often for one cause, and for all together. */
#define REBUILDS_ALIKE_MAX 3
#define REBUILDS_MAX 20
bool facts_rebuilds_exhausted(const struct facts *facts);
/* Replaces the data that a node has: one node after the other, and none again and again. state, what: its word and the evidence. */
struct verdict decide_replace(const struct config *config, const struct facts *facts, const struct peer_facts *primary, const char *state,
			      const char *what);
/* Becomes a replica of source, unless what it holds is not within what the primary, or the other site, holds. */
struct verdict decide_join(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			   const struct peer_facts *source);
/* Says that a replica has diverged, with the command that has it rebuilt. what: the evidence. */
struct verdict say_rebuild_by_hand(const struct config *config, const char *what);
/* Waits for a moment, to see whether a difference passes. That changes nothing. */
struct verdict decide_compare_again(const struct difference *difference);
/* Names the applier's error, and does nothing about it. */
struct verdict say_broken(const struct facts *facts);
/* The applier has stopped with an error. */
struct verdict decide_broken(const struct config *config, const struct facts *facts);
struct verdict decide_server_id(const struct facts *facts); /* STEP_NONE: no other node has this one's */
/* Refuses a server_uuid or an address that another running node has. Without a primary, the first node by name goes on. STEP_NONE: both are unique. */
struct verdict decide_duplicate(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* Says that a node has foreign data, and where to look for the cause. */
struct verdict say_foreign(const char *evidence);
/* Keeps data that is not the cluster's out of replication, until a person asks for a rebuild. primary may be NULL. */
struct verdict decide_foreign(const struct config *config, const struct facts *facts, const struct peer_facts *primary);

/* Whether it has transactions that the primary, which was asked, lacks. STEP_NONE: no. */
struct verdict decide_own(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			  const struct gtid_set *held);
/* Gives up the data of a replica whose rows are proved to differ. STEP_NONE: they are not. It is asked only of a replica that is connected:
 * until it is rebuilt, such a node must follow each new primary, whose commits may need its acknowledgement. */
struct verdict decide_drift(const struct config *config, const struct facts *facts, const struct peer_facts *primary);
/* Of a replica that is connected. STEP_NONE: the primary can send it all that it lacks. */
struct verdict decide_unsent(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			     const struct gtid_set *held);
/* Tells whether the applier has stopped at a function, for want of log_bin_trust_function_creators. Its next start switches that on. */
bool server_lacks_trust(const struct server_facts *server);
/* Tells whether an election should start such an applier again before it calls the node broken. */
bool applier_retry_is_due(const struct facts *facts);
