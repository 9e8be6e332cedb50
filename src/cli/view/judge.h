/* judge.h - draws conclusions from the overview: the primary, the votes, and each node's role and state. Pure. */
#pragma once

#include <stdint.h>

#include "cli/view/overview.h"

/* Returns the running node that reports itself as the primary, or NULL. Of several, it returns the one with the highest epoch. */
const struct node_view *database_primary(const struct database *database);
/* Returns the newest epoch record that the cluster property or any node has. It is never NULL: if there is none, its epoch is 0. */
const struct record *database_record(const struct database *database);
/* Returns the flavour that a node has published, or that its server has shown to positions_gather(). */
enum gtid_flavour database_flavour(const struct database *database);
/* How many voters and replicas a database has, and how many a commit and an election need. */
struct tally {
	uint64_t voters, acknowledgers, reports;
	uint64_t replicas; /* voters that receive from the primary */
	uint64_t gone;	   /* replicas that report so, but are not connected to the primary; which ones is unknown */
	uint64_t witness;  /* 1: the witness would stand in for one of the pair */
	bool alone, may_go_alone;
	const char *changes; /* what the nodes are about to change, so that these numbers may not hold; NULL: nothing */
};
/* Counts the voters, the working replicas, and the acknowledgements and reports needed, by the agent's own rules. Returns false if
 * there is no primary, or the parameters are invalid. */
bool tally_count(const struct database *database, struct tally *ret);
/* Tells whether there is a primary, and it goes on by itself when it loses its replicas. */
bool database_is_adaptive(const struct database *database);
/* Returns a node's role for display: "primary", "replica", "non-voting replica", "witness" or "-". */
const char *node_role(const struct node_view *node);
/* Tells whether a node runs as the witness, or has that attribute and does not run as a database node. */
bool node_is_witness(const struct node_view *node);
/* Tells whether a node's agent reports a problem or a warning. A note does not count, because it is not about the node itself. */
bool node_is_degraded(const struct node_view *node);
/* Returns a node's reported state, or that of its role where its private attributes, which change sooner, show it to be out of date. */
enum node_state node_state_now(const struct node_view *node);
/* Returns the word of db-state for node_state_now(), to be printed. NULL: there is none. */
const char *node_word(const struct node_view *node);
/* Tells whether a node's server is up as the primary or as a replica, by Pacemaker and by the node's agent. */
bool node_has_server(const struct node_view *node);
/* Tells whether Pacemaker is configured to run a monitor on a node in its present role, and its reports can arrive here. */
bool node_is_monitored(const struct node_view *node);
/* Tells whether standby, a ban or a fail count lets a node run no instance. */
bool node_is_kept_out(const struct node_view *node);
/* Tells whether nothing recent says how a node's server is. */
bool node_is_unknown(const struct node_view *node);
/* Returns the fault that a node's server has just shown, or why its state is unknown. NULL: neither. The caller frees. */
char *why_not_seen_working(const struct node_view *node);
/* Returns the state that a node's server has shown in place of the reported one, to be printed, or NULL. */
const char *node_sighted_word(const struct node_view *node);
/* Tells whether a node runs in its role, and nothing is wrong with it. Its commits may be throttled. */
bool node_is_ok(const struct node_view *node);
/* Returns a node's state in a few words, such as "ok" or "start failed". The caller frees. */
char *node_state(const struct node_view *node);
/* Returns node_state() for the table, where a replica is ok only if the primary agrees. The caller frees. */
char *node_state_shown(const struct database *database, const struct node_view *node);
/* Returns why a node cannot be promoted now, or NULL. The primary gets a reason too if it is in standby or unfit. Without a primary, NULL
 * does not say that an election would succeed. The caller frees. */
char *why_not_promotable(const struct database *database, const struct node_view *node);
/* Tells whether a node is a healthy voter that receives from the current primary, and so counts in a failover. */
bool node_receives(const struct database *database, const struct node_view *node);
/* Tells whether an online node has started by its db-state, but has published no role, as after a restart of its attribute manager. */
bool node_is_silent(const struct node_view *node);
/* Formats the time from `since` to `now`, such as "3 d" or "12 min". Returns "-" if `since` is 0. The caller frees. */
char *age_text(int64_t since, int64_t now);
