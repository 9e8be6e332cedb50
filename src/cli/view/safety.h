/* safety.h - which nodes may fail or be stopped, by the election's own arithmetic. tests/unit/simulation_answers.c tests each answer by
 * doing what it allows. Pure. */
#ifndef SYSTOLE_CLI_VIEW_SAFETY_H
#define SYSTOLE_CLI_VIEW_SAFETY_H

#include <stdint.h>

#include "cli/view/finding.h"
#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* Returns how many more nodes may fail while writes go on. It is 0 without a primary, or while a failover is not certain to work. */
uint64_t database_failures_tolerated(const struct overview *overview, const struct database *database);
/* Decides whether a node can be switched off now, into *ret_may, and returns the answer as a sentence. The primary never can. TRI_UNKNOWN
 * (no quorum, or the node has not reported) is no permission. The caller frees. */
char *node_stop_verdict(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may);
/* Returns the first lines of `systole status`: which node is the primary, since when, and how many nodes may fail. Without a primary, it
 * says so, or how far an adoption is. The caller frees. */
char *database_summary(const struct overview *overview, const struct database *database, int64_t now);
/* Returns a sentence on how many nodes have an acknowledged commit, or on why a failover can lose one. Returns NULL if tally_count() fails,
 * or the primary runs without replicas. The caller frees. */
char *database_copies_text(const struct database *database);
/* Tells whether there is a primary, and each commit that it acknowledges is on a replica. */
bool database_is_guaranteed(const struct database *database);
/* Tells whether clients can reach a primary: there is one, with quorum, and its virtual IP can run. */
bool database_is_served(const struct overview *overview, const struct database *database);
/* Returns an online or unclean node whose fencing device is missing or has failed, or NULL. */
const struct node_view *database_unfenced_node(const struct database *database);
/* Calls `tell` for each failed start on an online node, and for a missing primary, which may be an unfinished adoption. */
void safety_check(const struct overview *overview, const struct database *database, void (*tell)(void *data, const struct finding *finding),
		  void *data);

#endif
