/* safety.h - what happens if nodes fail or are stopped, by Corosync's votes and the election's own arithmetic. All answers come from
 * loss_judge(). tests/unit/simulation_answers.c tests each by doing what it allows. Pure. */
#pragma once

#include <stdint.h>

#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* Why a database cannot do without some nodes. Of several, the first in this order is told. */
enum obstacle {
	OBSTACLE_UNKNOWN = 0, /* there is no quorum or no primary, or the parameters are invalid */
	OBSTACLE_ONLY_COPY,
	OBSTACLE_ALONE,
	OBSTACLE_UNMANAGED, /* or without notifications */
	OBSTACLE_PRIMARY_IN_MAINTENANCE,
	OBSTACLE_UNMONITORED,
	OBSTACLE_FENCING,
	OBSTACLE_VOTES,
	OBSTACLE_UNFENCED_PAIR,
	OBSTACLE_CHANGES,
	OBSTACLE_LOGIN,
	OBSTACLE_SUCCESSOR,
	OBSTACLE_ELECTION,
	OBSTACLE_COMMITS,
	OBSTACLE_SITE,
	OBSTACLE_NONE,
};

/* Returns how many more nodes may fail while writes go on. It is 0 while clients cannot write, or a failover is not certain to work. */
uint64_t database_failures_tolerated(const struct overview *overview, const struct database *database);
/* Returns what keeps the database from surviving the failure of any one node. *ret_why gets that as a clause, which the caller frees; it
 * is NULL for OBSTACLE_NONE. */
enum obstacle database_obstacle(const struct overview *overview, const struct database *database, char **ret_why);
/* Decides whether a node can be switched off now, into *ret_may, and returns the answer as a sentence. The primary never can. TRI_UNKNOWN
 * (no quorum, or the node has not reported) is no permission. The caller frees. */
char *node_stop_verdict(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may);
/* Decides the same for only the server or the witness's instance. The machine stays up, and keeps its vote in Corosync. */
char *server_stop_verdict(const struct overview *overview, const struct database *database, const struct node_view *node,
			  enum tri *ret_may);
/* Returns an online or unclean node whose fencing device is missing or has failed, or NULL. */
const struct node_view *database_unfenced_node(const struct database *database);
