/* What a node is taken for, and the faults that keep evidence from its monitor. */
#include "core/facts/votes.h"
#include "core/replica/standing.h"
#include "simulation.h"

/* As divergence_keep() does in src/run/observe/position.c. */
void divergence_is_kept(struct node *node, struct action *action, const struct config *config, const struct facts *facts)
{
	const struct difference difference = difference_find(config, facts);
	if (difference.kind == DIFFERENCE_NONE)
		action->differs_since = 0;
	else if (difference.kind != DIFFERENCE_UNKNOWN && !action->differs_since)
		action->differs_since = world.now;

	const struct standing standing = standing_of(config, facts);
	switch (standing_note(facts, &standing)) {
	case DIVERGENCE_NOTE_WRITE:
		node->facts.divergence_noted = TRI_YES;
		snprintf(node->evidence, sizeof(node->evidence), "%s", standing.evidence);
		break;
	case DIVERGENCE_NOTE_REMOVE:
		node->facts.divergence_noted = TRI_NO;
		break;
	case DIVERGENCE_NOTE_STAYS:
		break;
	}
}

/* As monitor_publish() does in src/run/action/monitor.c. Most words come a monitor later than the trouble, and a probe writes none. */
void standing_is_published(struct node *node, const struct config *config, const struct facts *facts, const struct verdict *result)
{
	const struct publication publication = publication_of(config, facts, result);
	judge_standing(node, facts, &publication);
	if (node->action.is_probe)
		return;
	if (publication.word_is_urgent || str_equal(publication.word, node->next_word))
		node->word = publication.word;
	node->next_word = publication.word;
	node->trouble_id = verdict_is_well(result) ? REASON_NONE : result->id;
	node->facts.reads_before = publication.reads;
	/* A connection that is cut has timed out when `systole` is asked. */
	bool counts = publication.counts && server_reached(node, node->source);
	node->counts = counts ? counts_stamp(facts->promised, &facts->record) : 0;
}

bool is_unmanaged(void)
{
	return world.now < world.unmanaged_until;
}

/* A transition that is under way would go on, so people wait for its end. */
void resource_is_unmanaged(struct node *)
{
	if (world.phase == QUIET)
		world.unmanaged_until = world.now + SECOND + below(60 * SECOND);
}

void probes_are_sent(struct node *node)
{
	for (node = world.nodes; node < world.end; node++)
		node->probe_is_due = node->resource != STOPPED;
}

/* Clients use up the primary's connections. Its replicas keep theirs. */
void logins_are_refused(struct node *node)
{
	for (node = world.nodes; node < world.end; node++)
		if (node->resource == PROMOTED)
			node->refuses_until = world.now + SECOND + below(40 * SECOND);
}
