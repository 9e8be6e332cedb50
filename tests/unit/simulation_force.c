/* Most nodes are destroyed in the middle of other faults, and the steps of `systole force-quorum` make the rest a cluster. The faults then go
 * on there. Left out: lost nodes that return, and faults during the command. */
#include "cli/quorum/survivors.h"
#include "simulation.h"

struct force_rules force_rules;

/* Returns false if the state does not come within two minutes. The command then stops, and nobody is promoted. */
static bool awaits(bool (*state)(void))
{
	for (int end = world.now + 120 * SECOND; world.now < end && !*world.violation; tick())
		if (state())
			return true;
	return false;
}

static bool survivors_are_read_only(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++) {
		bool is_replica = node->resource == UNPROMOTED && node->shown.role == ROLE_REPLICA && !node->recovers;
		if (!is_replica || node->action.kind || node->facts.server.state != SERVER_UP || !node->executed)
			return false;
	}
	return world.phase == QUIET;
}

static bool self_is_primary(void)
{
	return world.only->facts.server.writable == TRI_YES;
}

static struct record newest_record(void)
{
	struct record newest = world.property;
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (record_newer(&node->facts.record, &newest))
			newest = node->facts.record;
	return newest;
}

/* Returns the node on which the command must run: one that has unreplicated writes, or else any. */
static struct node *self_choose(const struct record *record)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		if (record->mode == RECORD_ALONE && str_equal(record->primary, node->name))
			return node;
	return &world.nodes[below(world.count)];
}

static void record_store(struct node *self, const struct record *newest)
{
	struct node_view views[NODES_MAX];
	const struct database database = {.nodes = views, .count = (size_t)world.count};
	uint64_t promised = 0;
	for (int i = 0; i < world.count; i++) {
		views[i] = (struct node_view){.name = world.nodes[i].name, .online = true};
		if (world.nodes[i].facts.promised > promised)
			promised = world.nodes[i].facts.promised;
	}
	if (!force_rules.stores_no_record)
		self->facts.record = world.property = record_forced(&database, self->name, newest, promised);
	world.clone_max = (uint64_t)world.count;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->clone_max = world.clone_max;
}

/* Keeps the first nodes. Only what was acknowledged and is on one of them is still promised. */
static void majority_is_destroyed(void)
{
	int survivors = world.count / 2;
	uint64_t held = 0;
	for (struct node *node = world.nodes + survivors; node < world.end; node++) {
		trace("! %s is destroyed", node->name);
		power_fails(node);
	}
	world.count = survivors;
	world.end = world.nodes + survivors;
	for (struct node *node = world.nodes; node < world.end; node++) {
		held |= node->logged | node->received;
		node->isolated = node->replication_cut = false;
		node->fenced_at = 0;
	}
	world.acknowledged &= held;
}

/* Returns false if the command does not come as far as the promotion. */
static bool quorum_is_forced(void)
{
	world.barred = true;
	/* The command says why a node cannot be promoted, and somebody fixes the cause. */
	for (struct node *node = world.nodes; node < world.end; node++) {
		if (node->facts.server.applier_error)
			node->facts.server.applier = THREAD_RUNNING;
		node->facts.server.applier_error = nullptr;
	}
	if (!awaits(survivors_are_read_only))
		return false;
	const struct record newest = newest_record();
	struct node *self = self_choose(&newest);
	trace("the quorum is forced on %s", self->name);
	record_store(self, &newest);
	world.only = self;
	world.barred = false;
	if (!awaits(self_is_primary))
		violated("the quorum was forced, and %s is not promoted", self->name);
	world.only = nullptr;
	return true;
}

/* Tells whether the voters are as they began, with data that nobody has written by hand. People would have more to do otherwise. */
static bool is_plain(void)
{
	return world.opened && !world.leaves && !world.diverged && !world.delicate && !world.data_gone && !world.changed;
}

bool simulate_forced(uint64_t seed, int count, enum durability durability, enum gtid_flavour flavour)
{
	world_begin(seed, count, durability);
	world.flavour = flavour;
	world.room = TRANSACTIONS_MAX / 3;
	for (int end = 10 * SECOND + below(20 * SECOND); world.now < end && world.settled == NEVER;)
		tick();
	int mercy = world.mercy;
	world.settled = world.fault_at = world.mercy = NEVER;
	if (is_plain()) {
		majority_is_destroyed();
		if (quorum_is_forced()) {
			force_rules.forced++;
			world.fencing = world.resized = true; /* two voters need fencing */
			world.room = 0;
			world.mercy = mercy;
			world.faults = below(4);
			world.fault_at = world.now + below(10 * SECOND);
			world_finish();
		}
	}
	gtids_free();
	return !*world.violation;
}
