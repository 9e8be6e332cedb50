/* roster.h - the nodes as the background comparison sees them: what each publishes of its role and of its pages. */
#pragma once

#include <stddef.h>

#include "core/compare/results.h"
#include "core/facts/facts.h"
#include "io/cluster.h"
#include "run/node/context.h"

struct roster {
	struct facts facts; /* only its peers, among which is this node */
	struct attr_values pages;
};

/* Reads the nodes' attributes. *ret begins empty. The caller clears, also after a failure. */
int roster_read(struct context *ctx, struct roster *ret);
void roster_clear(struct roster *roster);
/* Has the results forget what they say of data that a node no longer has. */
void roster_apply(const struct roster *roster, struct compare_results *results);
/* Tells whether a node's rows may be read: its pages were checked, and are whole. A query that meets a damaged page kills MySQL. */
bool roster_is_readable(const struct roster *roster, const char *name);
/* Returns when the last page check ended on the readable node on which that is longest ago. */
uint64_t roster_checked_at(const struct roster *roster);
/* Returns a replica whose rows may be read, or else NULL. */
const struct peer_facts *roster_replica(const struct roster *roster, const char *name);
/* Lists the names of all such replicas, and returns how many there are. They point into the roster. */
size_t roster_replicas(const struct roster *roster, const char *names[static RESULTS_NODES_MAX]);
