/* objects_compare.h - compares all that an application can notice besides rows: accounts, schemas, routines, views, triggers, events,
 * sequences and the whole definitions of tables. It writes nothing, and knows nothing of Pacemaker. */
#pragma once

#include "core/facts/facts.h"
#include "core/objects/object_findings.h"
#include "run/node/context.h"

struct objects_request {
	const struct peer_facts *reference;
	const struct peer_facts *const *nodes; /* which replicate from the reference, directly or not */
	size_t count;
	const char *schema, *name; /* restrict the comparison; either may be NULL. With one of them no account is compared */
	/* Is asked before each group and each table, and may rest. After false, all that is left counts as not compared. */
	bool (*goes_on)(void *data);
	void *data;
};

/* Returns one element for each node. It cannot fail: what went wrong is a gap. The caller frees with objects_findings_free(). */
struct object_findings *objects_compare(struct context *ctx, const struct objects_request *request);
void objects_findings_free(struct object_findings *findings, size_t count);
