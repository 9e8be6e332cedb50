/* publication.h - tells the cluster what `systole compare` has found, so that `systole` and the agents know it. It never tells a key. */
#pragma once

#include "cli/compare/parties.h"
#include "core/compare/results.h"
#include "run/node/context.h"

struct publication_draft {
	struct compare_results results;
	const char **names; /* of the parties' nodes */
	uint64_t read_at;
	bool has_steps;
};

/* Reads what is known, and begins a pass with the nodes that the result does not leave out. The caller clears. */
struct publication_draft draft_begin(const struct context *ctx, const struct database *database, const struct parties *parties,
				     const struct result *result);
/* Adds a step that will not be repeated. */
void draft_step_add(struct publication_draft *draft, const struct compare_step *step);
/* Publishes the draft, unless another server has become the reference meanwhile. A failure is printed. is_whole: it is about all tables.
 * Returns whether the agents will rebuild all nodes that differ by themselves. */
bool draft_publish(const struct context *ctx, const struct database *database, struct publication_draft *draft, bool is_whole);
void draft_clear(struct publication_draft *draft);
