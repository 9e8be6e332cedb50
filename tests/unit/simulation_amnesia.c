/* What the agent notes of rules 18 and 19, as src/run/observe/amnesia.c and src/run/replication/marker.c do. */
#include <stdlib.h>

#include "core/election/decide_proof.h"
#include "core/election/decide_reach.h"
#include "core/facts/topology.h"
#include "core/facts/votes.h"
#include "core/replica/markers.h"
#include "simulation.h"

void amnesia_begins(struct node *node, enum amnesia cause, uint64_t epoch)
{
	if (world.notes_no_amnesia)
		return;
	if (cause > node->facts.amnesia)
		node->facts.amnesia = cause;
	if (epoch > node->facts.amnesia_epoch)
		node->facts.amnesia_epoch = epoch;
}

/* Tells whether a node holds a position that its primary had since the node's server was launched. */
static bool target_is_reached(struct node *node, const struct facts *facts)
{
	const struct peer_facts *primary = facts_primary(facts);
	const struct gtid_set *held = gtids(node->executed | node->received), *target = node->target ? gtids(node->target) : nullptr;
	bool asked = primary && primary->asked == TRI_YES;
	if (facts->filling == TRI_YES || facts->mismatch)
		return false;
	if (gtid_set_contains(held, target) || (asked && gtid_set_contains(held, primary->position)))
		return true;
	if (asked && !gtid_set_contains(primary->position, target))
		node->target = server_counted(&world.nodes[primary->server_id - 1]);
	return false;
}

static enum amnesia cause_find(const struct node *node, const struct facts *facts)
{
	const struct memory *memory = &node->memory;
	const struct disk_evidence evidence = {
	    .holds_noted_position = memory->unnoted < AMNESIA_DATA && !node->mounted_at,
	    .relay_log_synced = !memory->unnoted || (world.only_boots_count && !memory->booted),
	    .synced_before_acknowledging = world.power_safe,
	    .checked_since_boot = !memory->booted,
	};
	return world.notes_no_amnesia ? AMNESIA_NONE : amnesia_cause(facts, &evidence);
}

void amnesia_is_observed(struct node *node, struct facts *facts)
{
	if (facts->server.state != SERVER_UP || !(node->memory.unnoted || node->mounted_at || facts->amnesia))
		return;
	uint64_t recorded = facts_record(facts)->epoch, epoch = node->facts.promised > recorded ? node->facts.promised : recorded;
	enum amnesia cause = cause_find(node, facts);
	if (epoch && amnesia_is_provisional(facts, cause)) {
		facts->amnesia = cause > facts->amnesia ? cause : facts->amnesia;
		facts->amnesia_epoch = epoch;
		return;
	}
	if (cause && epoch)
		amnesia_begins(node, cause, epoch);
	node->memory.unnoted = AMNESIA_NONE;
	node->memory.booted = false;
	facts->amnesia_epoch = node->facts.amnesia_epoch;
	if (amnesia_is_over(facts, target_is_reached(node, facts))) {
		trace("  %s vouches again", node->name);
		node->memory.synced = world.power_safe ? node->received : 0;
		node->facts.amnesia = AMNESIA_NONE;
		node->facts.amnesia_epoch = facts->amnesia_epoch = 0;
	}
	facts->amnesia = node->facts.amnesia;
}

/* Stores the record of `systole give-up`. This node's monitor has just read it in the cluster property. */
static void people_give_up(struct node *node, const struct facts *facts)
{
	struct record record = *facts_record(facts);
	judge_giving_up(node);
	record.version += VERSION_GIVEN_UP;
	world.property = node->facts.record = record;
	world.given_up = true;
}

void proof_is_awaited(struct node *node, const struct facts *facts, bool awaited)
{
	uint64_t epoch = facts_record(facts)->epoch;
	if (facts_primary(facts))
		node->unproved_at = 0;
	if (!awaited)
		return;
	if (!node->unproved_at || node->unproved_epoch != epoch) {
		node->unproved_at = world.now;
		node->unproved_epoch = epoch;
	}
	if (world.gives_up_itself)
		node->facts.record.version += VERSION_GIVEN_UP;
	else if (world.now - node->unproved_at >= 300 * SECOND)
		people_give_up(node, facts);
}

void marker_is_prepared(struct node *node, const struct config *config, const struct facts *facts, struct transaction *marker)
{
	bool unproved = proof_reported(config, facts) != PROOF_GIVEN;
	_cleanup_free_ char *reason = marker_reason(&facts->server, unproved);
	snprintf(marker->reason, sizeof(marker->reason), "%s", reason);
	marker->sequence = mariadb_sequence_of_marker(node, facts, unproved);
	if (unproved)
		judge_unproved(node);
}

/* Returns the rows of the promotions among these transactions. */
static struct markers markers_of(uint64_t transactions, struct marker rows[static 2 * TRANSACTIONS_MAX])
{
	struct markers markers = {.rows = rows};
	for (uint64_t i = (uint64_t)world.written; i-- > 0;) {
		const struct transaction *t = &world.transactions[i];
		if (!(transactions >> i & 1) || !*t->reason)
			continue;
		rows[markers.count++] = (struct marker){.id = 2 * i + 1, .epoch = t->mark, .reason = t->reason};
		rows[markers.count++] = (struct marker){.id = 2 * i, .epoch = t->mark, .reason = MARKER_PROMOTION};
	}
	return markers;
}

void markers_are_compared(const struct node *node, struct peer_facts *primary, struct facts *facts)
{
	static char text[256];
	struct marker own_rows[2 * TRANSACTIONS_MAX], their_rows[2 * TRANSACTIONS_MAX];
	const struct markers theirs = markers_of(world.nodes[primary->server_id - 1].logged, their_rows);
	primary->unproved_epoch = markers_unproved_epoch(&theirs);
	/* The simulated MySQL gives no number twice, and leaves gaps, so its markers do not know their GTIDs. */
	if (!is_mariadb() || facts->server.state != SERVER_UP || facts->filling != TRI_NO)
		return;
	const struct markers own = markers_of(node->executed, own_rows);
	_cleanup_free_ char *mismatch = markers_mismatch(&facts->server, &own, &theirs);
	if (!mismatch)
		return;
	snprintf(text, sizeof(text), "%s", mismatch);
	facts->mismatch = text;
}
