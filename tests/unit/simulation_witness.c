/* A pair with a witness, and what people do to the witness. */
#include "core/facts/witness.h"
#include "simulation.h"

static unsigned int bit_of(const struct node *node)
{
	return 1u << (node - world.nodes);
}

bool is_witness(const struct node *node)
{
	bool has_database = node->facts.server.state != SERVER_DEAD || node->facts.datadir_empty != TRI_YES;
	return node->facts.witness == TRI_YES || (world.witnesses & bit_of(node) && !has_database);
}

bool witness_votes(const struct node *node)
{
	return node->facts.promised > 0 && world.opened && record_names_witness(&world.opened->facts.record, node->name);
}

void witnesses_begin(void)
{
	for (struct node *node = world.nodes + 2; node < world.end; node++) {
		world.witnesses |= bit_of(node);
		node->absence = node > world.nodes + 2 ? SURPLUS : HERE;
		data_is_lost(node);
	}
	world.clone_max = 3;
	world.resized = world.count > 3;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->clone_max = world.clone_max;
	/* With these faults the pair may be left without a witness. */
	static const char *const kinds[] = {"all", "ban", "resize", "witness-add"};
	for (size_t i = 0; i < countof(kinds); i++)
		world.fencing = world.fencing || str_in_list(world.also, kinds[i]);
}

void witnesses_mend(void)
{
	int databases = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		databases += !is_witness(node) && node->absence != SURPLUS;
	if (!world.witnesses || (databases >= 2 && __builtin_popcount(world.witnesses) == 1) || world.count > 3)
		return;
	while (world.witnesses & (world.witnesses - 1))
		world.witnesses &= world.witnesses - 1;
	world.clone_max = 3;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->absence = HERE;
}

static struct node *witness_find(enum absence absence)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		if (is_witness(node) && node->absence == absence)
			return node;
	return nullptr;
}

void election_may_be_forgotten(void)
{
	const struct node *witness = witness_find(HERE);
	if (!witness || witness->facts.promised || !world.opened || world.opened->facts.promised)
		return;
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node != world.opened && node->facts.server.writable == TRI_YES)
			judge_opening(node);
}

/* At any moment: also while a database node is away, or the primary runs without replicas. */
void witness_disk_is_emptied(struct node *node)
{
	node = witness_find(HERE);
	if (!node)
		return;
	power_fails(node);
	node->facts.promised = 0;
	node->facts.record = (struct record){0};
	election_may_be_forgotten();
}

/* At any moment, too. A witness that comes back later has kept its state. */
void witness_is_replaced(struct node *node)
{
	struct node *spare = witness_find(SURPLUS);
	node = witness_find(HERE);
	if (!node || !spare)
		return;
	node->absence = SURPLUS;
	spare->absence = HERE;
}

void witness_is_added_or_removed(struct node *node)
{
	node = witness_find(world.clone_max == 2 ? SURPLUS : HERE);
	if (!node || world.leaves || !may_change_voters())
		return;
	world.resized = true;
	world.clone_max = world.clone_max == 2 ? 3 : 2;
	node->absence = world.clone_max == 2 ? SURPLUS : HERE;
}

/* A witness becomes a database node. Any other node gets the attribute by mistake, or is emptied to become the witness. */
void witness_attribute_is_changed(struct node *node)
{
	if (!may_change_voters() || world.leaves)
		return;
	world.witnesses ^= bit_of(node);
	if (world.witnesses != bit_of(node) || node->resource == PROMOTED || chance(3))
		return;
	trace("%s is emptied", node->name);
	world.resized = true;
	power_fails(node);
	data_is_lost(node);
}
