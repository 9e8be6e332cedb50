/* The guard of a primary, as src/run/guard/guard.c observes and acts. The decision is the real one. */
#include "core/health/decide_guard.h"
#include "simulation.h"

#define POLL (SECOND / 4)
#define DOUBT (2 * SECOND) /* Corosync's token and consensus */

static struct guard_facts guard_observe(const struct node *node)
{
	struct guard_facts facts = {.management = MANAGEMENT_HERE, .fenced = world.fencing, .freezes = true, .primary = true};
	uint64_t following = 0, voters = node->facts.record.voters;
	facts.quorum = tri_of(has_quorum(node));
	facts.doubted = node->inquorate_at && world.now - node->inquorate_at < DOUBT;
	for (const struct node *other = world.nodes; other < world.end; other++) {
		const struct server_facts *server = &other->facts.server;
		following += other->source == node && server->receiver == THREAD_RUNNING && server->replica_on == TRI_YES &&
			     server_reached(other, node);
		if (other != node && nodes_meet(node, other) && other->shown.promised > node->facts.primary_epoch)
			facts.superseded = true;
	}
	facts.followed = facts.doubted && voters > 1 && (following >= voters / 2 || world.seems_followed);
	if (node->suspended_at)
		facts.suspended_ms = (uint64_t)(world.now - node->suspended_at) * 1000 / SECOND + 1;
	return facts;
}

void guard_looks(struct node *node)
{
	if (node->facts.server.writable != TRI_YES) {
		node->suspended_at = 0;
		return;
	}
	if (world.now % POLL)
		return;
	const struct guard_facts facts = guard_observe(node);
	const struct guard_verdict verdict = decide_guard(&facts);
	switch (verdict.action) {
	case GUARD_SERVE:
		node->suspended_at = 0;
		break;
	case GUARD_SUSPEND:
	case GUARD_REFUSE:
		if (node->suspended_at)
			break;
		trace("  %s guard: suspends the clients | %s", node->name, verdict.why);
		node->suspended_at = world.now;
		break;
	case GUARD_STEP_DOWN:
		trace("  %s guard: kills the server | %s", node->name, verdict.why);
		server_die(node);
		break;
	}
}
