/* What durability=majority promises, and its two ways out: a waiver, and the end of commits that hold up a copy. */
#include "simulation.h"

struct majority_counts majority_counts;

static struct node *working_primary(void)
{
	for (struct node *node = world.nodes; node < world.end; node++) {
		bool is_well = node->facts.server.writable == TRI_YES && !node->recovers && !node->isolated && !node->hung;
		if (node == world.opened && node->resource == PROMOTED && is_well)
			return node;
	}
	return nullptr;
}

/* The replicas are cut off first, so that the command has something to do. */
void alone_is_asked_for(struct node *node)
{
	node = working_primary();
	if (!node)
		return;
	node->replication_cut = true;
	node->asked_under = node->facts.record;
	world.waived = true;
}

/* The primary then has the only copy, so no other fault follows. */
void replicas_lose_their_data(struct node *node)
{
	const struct node *primary = working_primary();
	bool stays = !world.wanted && world.phase == QUIET && !world.leaves && !world.delicate;
	if (!primary || !stays || primary->facts.record.mode != RECORD_MAJORITY || world.durability == DURABILITY_ASYNC)
		return;
	for (node = world.nodes; node < world.end; node++)
		if (!node->up || node->isolated || node->worker.kind)
			return;
	for (node = world.nodes; node < world.end; node++) {
		if (node == primary || is_witness(node))
			continue;
		server_die(node);
		data_is_lost(node);
		node->memory.unnoted = AMNESIA_DATA;
	}
	world.data_gone = true;
	world.faults = 0;
}

static uint64_t commits_waiting(const struct node *node)
{
	return node->logged & ~node->executed;
}

/* As src/run/cluster/peers.c and src/run/binlog/held_copy.c do. */
void majority_is_observed(const struct node *node, const struct action *action, struct facts *facts)
{
	if (facts->local_role != ROLE_PRIMARY || !(action->look & LOOK_PEERS))
		return;
	if (node->asked_under.epoch && facts->stalled == TRI_YES)
		facts->alone_asked = tri_of(!record_newer(&facts->record, &node->asked_under));
	for (const struct node *other = world.nodes; other < world.end && facts->stalled == TRI_YES; other++)
		if (other->worker.donor == node && other->worker.awaited & commits_waiting(node))
			facts->copy_held_up = TRI_YES;
}

bool copy_waits(struct action *action)
{
	if (!str_in_list(world.also, "copy-waits") || action->donor->facts.server.state != SERVER_UP)
		return false;
	if (!action->awaited)
		action->awaited = commits_waiting(action->donor);
	action->awaited &= commits_waiting(action->donor);
	return action->awaited != 0;
}

void copy_is_freed(struct node *node)
{
	world.abandoned |= commits_waiting(node);
	node->executed = node->logged;
	node->silent_since = world.now;
	node->facts.marked = TRI_UNKNOWN;
	majority_counts.freed_copies++;
}

void judge_record(const struct record *record)
{
	if (record->mode == RECORD_MAJORITY) {
		world.waived = false;
		world.was_replicated = true;
	}
	if (record->mode == RECORD_MAJORITY && record->waiver)
		violated("the record says majority, and still has a waiver");
	world.had_few_voters = world.had_few_voters || record->voters < 3;
}

/* Tells whether every acknowledged write must be on a second node. */
static bool two_copies_are_promised(void)
{
	if (world.changed || world.resized)
		return false;
	if (world.durability == DURABILITY_UNSET)
		return !world.had_few_voters && !world.witnesses;
	return world.durability == DURABILITY_MAJORITY && !world.had_few_voters;
}

void judge_copies(const struct node *node, int transaction)
{
	if (node->acknowledged_by[transaction] || !two_copies_are_promised() || !world.was_replicated)
		return;
	if (world.waived)
		majority_counts.waived_commits++;
	else
		violated("%s acknowledges #%d, which no other node has, and nobody has asked for that", node->name, transaction);
}
