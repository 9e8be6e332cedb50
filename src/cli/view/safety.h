/* safety.h - what may fail or be stopped, by the election's own arithmetic. Each answer is a promise: tests/unit/simulation_answers.c does
 * what it allows. */
#ifndef SYSTOLE_CLI_VIEW_SAFETY_H
#define SYSTOLE_CLI_VIEW_SAFETY_H

#include <stdint.h>

#include "cli/view/finding.h"
#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* How many more nodes may fail before there is no primary that takes writes; 0 also when there is none now. */
uint64_t database_failures_tolerated(const struct overview *overview, const struct database *database);
/* Whether the node can be switched off now, and what to do first. UNKNOWN is no permission. The caller frees the sentence. */
char *node_stop_verdict(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may);
/* Who is the primary, since when, and how safe that is. The caller frees. */
char *database_summary(const struct overview *overview, const struct database *database, int64_t now);
/* How many nodes have a commit when its client hears "OK"; NULL where the sentence above says that, or nobody is the primary. The caller frees. */
char *database_copies_text(const struct database *database);
/* Tells whether there is a primary, and each commit that it acknowledges is on a replica. */
bool database_is_guaranteed(const struct database *database);
/* One that is up and could not be fenced, or is lost and cannot; NULL: there is none. */
const struct node_view *database_unfenced_node(const struct database *database);
/* Calls back for what `systole check` has against a cluster that runs. */
void safety_check(const struct overview *overview, const struct database *database, void (*tell)(void *data, const struct finding *finding),
		  void *data);

#endif
