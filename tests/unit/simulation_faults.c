/* What happens to a cluster, and what people do to it. */
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "simulation.h"

/* Returns a log without some of its newest transactions, of those that may be lost. */
static uint64_t without_end(uint64_t log, uint64_t losable)
{
	for (losable &= log; losable && !chance(4); losable &= log)
		log &= ~(1ull << (63 - __builtin_clzll(losable)));
	return log;
}

static void page_cache_is_lost(struct node *node)
{
	node->received = without_end(node->received, ~node->logged & ~node->memory.synced);
	if (!node->memory.unnoted)
		node->memory.unnoted = AMNESIA_POWER;
}

void power_fails(struct node *node)
{
	if (world.loses_cache && node->up) {
		page_cache_is_lost(node);
		node->facts.same_boot = TRI_NO;
		node->memory.booted = true;
	}
	server_die(node);
	attributes_are_lost(node);
	node->facts.synced = TRI_NO;
	node->facts.promotions_failed = 0;
	node->facts.reads_before = TRI_UNKNOWN;
	node->facts.witness = TRI_UNKNOWN;
	*node = (struct node){.name = node->name,
			      .facts = node->facts,
			      .logged = node->logged,
			      .executed = node->executed,
			      .received = node->received,
			      .flushed = node->flushed,
			      .memory = node->memory,
			      .source = node->source,
			      .leaves = node->leaves,
			      .witnesses = node->witnesses,
			      .clone_max = node->clone_max,
			      .absence = node->absence == LEFT ? HERE : node->absence,
			      .aside = node->aside,
			      .known_errant = node->known_errant,
			      .disk = node->disk,
			      .mounted_at = node->mounted_at,
			      .repaired_at = node->repaired_at,
			      .run = node->run,
			      .boots_at = world.now + 3 * SECOND + below(30 * SECOND)};
}

static int nodes_without_data(void)
{
	int count = 0, witnesses = 0;
	/* A witness in the place of one of the pair is a database node without its data. */
	for (const struct node *node = world.nodes; node < world.end; node++)
		count += is_witness(node) ? ++witnesses > world.count - 2 : !node->logged || node->facts.filling == TRI_YES;
	return count;
}

/* There may be only one copy of something. */
static bool anybody_alone(const struct node *node)
{
	struct record newest = {0};
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (other != node && record_newer(&other->facts.record, &newest))
			newest = other->facts.record;
	return newest.mode == RECORD_ALONE || node->facts.record.mode == RECORD_ALONE;
}

/* With its data, what it has promised, and its record. A minority at a time, of two nodes one; beside leaves none, for a leaf with the only data
 * is promoted by people. */
static bool may_lose_disk(const struct node *node)
{
	int gone = nodes_without_data();
	return !is_witness(node) && !anybody_alone(node) && !world.delicate && !world.diverged && !world.leaves && !world.resized &&
	       (!gone || gone < (world.flavour == GTID_FLAVOUR_MARIADB ? 1 : (world.count - 1) / 2));
}

void data_is_lost(struct node *node)
{
	rows_are_replaced(node, nullptr);
	node->facts.datadir_empty = TRI_YES;
	node->facts.filling = node->facts.aside = TRI_NO;
	node->logged = node->executed = node->received = node->aside = 0;
	node->source = nullptr;
}

static void disk_is_replaced(struct node *node)
{
	if (!may_lose_disk(node))
		return;
	trace("%s has lost everything", node->name);
	power_fails(node);
	world.data_gone = true;
	node->memory = (struct memory){0};
	enum preference preference = node->facts.preference;
	node->facts = usual;
	node->facts.preference = preference;
	node->facts.server = (struct server_facts){.state = SERVER_DEAD};
	data_is_lost(node);
	election_may_be_forgotten();
}

/* Where only one node may be promoted, or is whole, people must say what is right: beside a new disk or older data, after writes that were taken alone, and
 * before there was a first primary. */
static bool may_diverge(const struct node *node)
{
	bool majority = world.durability == DURABILITY_MAJORITY && !world.changed && !world.leaves && !world.resized;
	return majority && world.opened && !world.delicate && node->facts.server.writable == TRI_NO && !nodes_without_data() &&
	       !world.restored;
}

static void replica_is_written_to(struct node *node)
{
	uint64_t transaction = 1ull << world.written;
	if (!may_diverge(node) || world.written == TRANSACTIONS_MAX)
		return;
	trace("somebody writes to %s", node->name);
	world.diverged = true;
	world.transactions[world.written++] = (struct transaction){.author = node, .run = -1, .sequence = mariadb_sequence_next(node)};
	node->logged |= transaction;
	node->executed |= transaction;
}

/* From then on a primary that waits may go alone, or one that is alone waits. */
static void durability_is_changed(struct node *)
{
	if (world.durability == DURABILITY_ASYNC || world.durability == DURABILITY_UNSET || world.delicate || world.diverged)
		return;
	world.durability = world.durability == DURABILITY_MAJORITY ? DURABILITY_ADAPTIVE : DURABILITY_MAJORITY;
	world.changed = true;
}

static int voters(void)
{
	return (int)world.clone_max - __builtin_popcount(leaves_of(world.leaves, world.clone_max));
}

/* As the guide says: one at a time, while all is well. */
bool may_change_voters(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++) {
		const struct record *record = &node->facts.record;
		if (node->absence == SURPLUS)
			continue;
		if (node->absence || node->hung || !node->up || node->isolated || node->replication_cut || node->resource == STOPPED ||
		    node->recovers || node->worker.kind)
			return false;
		if (world.clone_max > 1 && (record->mode != RECORD_MAJORITY || record->voters != (uint64_t)voters()))
			return false;
	}
	return !world.delicate && !world.diverged && !nodes_without_data();
}

/* Two need fencing. */
static void vote_is_changed(struct node *node)
{
	unsigned int bit = 1u << (node - world.nodes);
	if (world.witnesses || !may_change_voters() || (voters() <= (world.fencing ? 2 : 3) && !(world.leaves & bit)))
		return;
	world.leaves ^= bit;
	trace("%s %s", node->name, world.leaves & bit ? "is to be a leaf" : "is to vote again");
}

/* Until its server starts again, or somebody looks into it; or the node is filled again for it. */
static void applier_stops(struct node *node)
{
	static char lock[] = "error 1205: Lock wait timeout exceeded", row[] = "error 1062: Duplicate entry";
	bool diverges = chance(2) && may_diverge(node);
	if (node->facts.server.applier != THREAD_RUNNING)
		return;
	world.diverged = world.diverged || diverges;
	node->facts.server.applier = THREAD_STOPPED;
	node->facts.server.applier_error = diverges ? row : lock;
}

static void node_is_isolated(struct node *node)
{
	node->isolated = true;
	node->still_replicates = false;
	node->fenced_at = world.fencing ? world.now + SECOND + below(6 * SECOND) : 0;
}

static void replication_is_cut(struct node *node)
{
	node->replication_cut = true;
}

/* Whoever is to be fenced, is. */
static void networks_heal(struct node *node)
{
	for (node = world.nodes; node < world.end; node++) {
		node->isolated = node->isolated && world.fencing;
		node->replication_cut = false;
		node->unreached = 0;
	}
}

static void action_is_killed(struct node *node)
{
	if (node->action.kind)
		action_kill(node);
}

static void switchover_is_wanted(struct node *node)
{
	world.wanted = node;
}

/* --- Later kinds --- */

/* Also those without which only one would vote: the agent keeps them. */
static void leaf_is_wanted(struct node *node)
{
	if (may_change_voters())
		world.leaves ^= 1u << (node - world.nodes);
}

/* OPTIMIZE, FLUSH PRIVILEGES: each server gives them a GTID of its own, and no row differs. Where there is no primary all would have diverged from
 * each other, and only people can say who is right. */
static void tables_are_optimised(struct node *node)
{
	if (!world.opened || world.opened->facts.server.writable != TRI_YES)
		return;
	for (node = world.nodes; node < world.end; node++)
		if (node->facts.server.state == SERVER_UP && node->resource == UNPROMOTED)
			replica_is_written_to(node);
}

/* Clients of a primary hear "OK" meanwhile for what nobody else has: that is by hand, and no promise of anybody. */
static void semisync_is_switched_off(struct node *node)
{
	struct server_facts *server = &node->facts.server;
	if (server->state != SERVER_UP || node->hung)
		return;
	server->replica_on = TRI_NO;
	/* A mark that waits would be taken for acknowledged. */
	if (server->source_on != TRI_YES || node->action.mark || world.delicate || chance(2))
		return;
	server->source_on = TRI_NO;
	node->by_hand = world.now;
	server_commit(node);
}

/* Its process is there: stopped, or without room on its disk. */
static void server_hangs(struct node *node)
{
	if (node->facts.server.state != SERVER_UP)
		return;
	node->hung = chance(3) ? SERVER_FROZEN : SERVER_BUSY;
	node->answers_at = chance(2) ? NEVER : world.now + SECOND + below(60 * SECOND);
}

/* What it has written last is in its log, and reaches nobody. */
static void disk_is_full(struct node *node)
{
	node->mute = node->facts.server.state == SERVER_UP;
}

/* A backup, or a report: nothing that concerns it is applied meanwhile. */
static void client_takes_lock(struct node *node)
{
	if (node->resource == UNPROMOTED && node->facts.server.state == SERVER_UP)
		node->locked_until = world.now + SECOND + below(60 * SECOND);
}

/* What the machine itself has stored stays: promise and record. */
static void data_disk_is_lost(struct node *node)
{
	if (!may_lose_disk(node))
		return;
	power_fails(node);
	data_is_lost(node);
	world.data_gone = true;
	node->memory.unnoted = AMNESIA_DATA;
}

static void disk_is_unmounted(struct node *node)
{
	node->disk = (struct disk){node->logged,      node->received,		node->aside, node->source, node->facts.filling,
				   node->facts.aside, node->facts.datadir_empty};
	data_is_lost(node);
}

static void disk_is_mounted(struct node *node)
{
	const struct disk *disk = &node->disk;
	power_fails(node);
	node->logged = node->executed = disk->logged;
	node->received = disk->received;
	node->aside = disk->aside;
	node->source = disk->source;
	node->facts.filling = disk->filling;
	node->facts.aside = disk->has_aside;
	node->facts.datadir_empty = disk->empty;
}

/* All boot, and nobody has mounted the disks; after a while somebody does. */
static void no_disk_is_mounted(struct node *node)
{
	/* Without a first primary there is no record that says that there was anything. */
	if (world.mounted_at || !world.opened)
		return;
	world.mounted_at = world.now + 40 * SECOND + below(60 * SECOND);
	for (node = world.nodes; node < world.end; node++) {
		power_fails(node);
		disk_is_unmounted(node);
	}
}

static void disks_are_mounted(void)
{
	trace("all disks are mounted");
	world.mounted_at = 0;
	for (struct node *node = world.nodes; node < world.end; node++)
		disk_is_mounted(node);
}

static int nodes_present(void)
{
	int count = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		count += !node->absence;
	return count;
}

/* Its machine goes on, and is a member for Corosync. */
static void pacemaker_is_stopped(struct node *node)
{
	if (!node->absence)
		node->absence = LEFT;
}

static void node_is_banned(struct node *node)
{
	if (!node->absence)
		node->absence = BANNED;
}

/* An instance that is no longer there may be the one that took writes alone. */
static void surplus_is_needed(void)
{
	struct record newest = {0};
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (record_newer(&node->facts.record, &newest))
			newest = node->facts.record;
	if (newest.mode != RECORD_ALONE || world.nodes[newest.primary[4] - '1'].absence != SURPLUS)
		return;
	world.clone_max = (uint64_t)world.count;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->absence = HERE;
}

static void everybody_may_run(struct node *node)
{
	for (node = world.nodes; node < world.end; node++)
		if (node->absence != SURPLUS)
			node->absence = HERE;
}

/* Monitors begin anew, and know the number. */
static void resource_is_refreshed(struct node *node)
{
	for (node = world.nodes; node < world.end; node++)
		node->clone_max = world.clone_max;
}

/* By one. Pacemaker may stop any instance then, but keeps the primary's as a rule. */
static void clone_max_is_changed(struct node *node)
{
	if (!may_change_voters() || world.leaves)
		return;
	world.resized = true;
	world.clone_max += world.clone_max == 1 || (world.clone_max < (uint64_t)world.count && chance(2)) ? 1 : -1;
	trace("clone-max is %d", (int)world.clone_max);
	while (nodes_present() > (int)world.clone_max) {
		node = &world.nodes[below(world.count)];
		if (!node->absence && (node->resource != PROMOTED || chance(8)))
			node->absence = SURPLUS;
	}
	for (node = world.nodes; node < world.end && nodes_present() < (int)world.clone_max; node++)
		node->absence = HERE;
}

/* So many others have it that one of them is in every election without the lost one. */
static uint64_t held_without(const struct node *lost)
{
	uint64_t held = 0;
	for (int t = 0; t < world.written; t++) {
		int holders = 0;
		for (const struct node *node = world.nodes; node < world.end; node++)
			holders += node != lost && (node->logged | node->received) >> t & 1;
		held |= holders >= world.count / 2 ? 1ull << t : 0;
	}
	return held;
}

/* The primary that took writes alone loses its power, or its disk as well. What only it had is no longer promised, once the others and the CIB show
 * that it was alone; some monitors have read the property by now. Later it comes back. */
static void alone_is_given_up(struct node *node)
{
	for (struct node *other = world.nodes; other < world.end; other++)
		if (other->facts.server.writable == TRI_YES)
			node = other;
	if (world.delicate || world.diverged || world.leaves || world.resized || nodes_without_data())
		return;
	power_fails(node);
	struct record newest = world.property;
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (other->up && record_newer(&other->facts.record, &newest))
			newest = other->facts.record;
	if (newest.mode != RECORD_ALONE || !str_equal(newest.primary, node->name))
		return;
	trace("what %s took alone is given up", node->name);
	newest.epoch += newest.voters <= 2 ? 1000 : 0;
	newest.version++;
	newest.mode = RECORD_MAJORITY;
	world.property = newest;
	world.acknowledged &= held_without(node);
	for (struct node *other = world.nodes; other < world.end; other++)
		if (other->up && chance(2))
			other->facts.record = newest;
	if (chance(2))
		disk_is_replaced(node);
}

static void all_power_fails(struct node *node)
{
	for (node = world.nodes; node < world.end; node++)
		power_fails(node);
}

/* Keeps one node off for longer than people wait for it. */
static void one_stays_away(struct node *node)
{
	all_power_fails(node);
	node->boots_at = world.now + 360 * SECOND;
}

/* Shared storage fails, and the machines run on. Each node's server starts again once somebody has mounted its disk. */
static void all_disks_fail(struct node *node)
{
	for (node = world.nodes; node < world.end; node++) {
		if (!node->up)
			continue;
		page_cache_is_lost(node);
		server_die(node);
		if (!node->repaired_at)
			node->repaired_at = world.now + SECOND + below(40 * SECOND);
	}
}

/* The node boots with an empty data directory. Its disk comes well within the five minutes. */
static void one_mounts_late(struct node *node)
{
	if (!world.opened || !may_lose_disk(node))
		return;
	all_power_fails(node);
	disk_is_unmounted(node);
	node->mounted_at = world.now + 60 * SECOND + below(60 * SECOND);
}

/* Nobody repairs its server until the five minutes are long over. */
static void one_never_starts(struct node *node)
{
	all_power_fails(node);
	node->repaired_at = world.now + 420 * SECOND;
}

static void repairs_come(struct node *node)
{
	if (node->repaired_at && world.now >= node->repaired_at) {
		trace("the server of %s can start again", node->name);
		node->repaired_at = 0;
		node->absence = node->absence == KEPT_DOWN ? HERE : node->absence;
	}
	if (!node->mounted_at)
		return;
	/* Once the node is being rebuilt, its old disk is as good as lost. */
	if (node->logged || node->facts.filling == TRI_YES) {
		world.data_gone = true;
		node->mounted_at = 0;
	} else if (world.now >= node->mounted_at) {
		trace("the disk of %s is mounted", node->name);
		node->mounted_at = 0;
		disk_is_mounted(node);
	}
}

/* The agent's own files stay, and show that the node had more. */
static void data_goes_back(struct node *node)
{
	uint64_t older = without_end(node->logged, ~1ull);
	if (!may_lose_disk(node) || older == node->logged)
		return;
	power_fails(node);
	world.data_gone = world.restored = true;
	node->logged = node->executed = node->flushed = older;
	node->received = 0;
	node->source = nullptr;
	node->memory.unnoted = AMNESIA_DATA;
}

/* Kills a primary while a commit waits that no replica has. */
static void dies_in_commit(struct node *node)
{
	if (node->facts.server.writable == TRI_YES && !node->hung && world.written < TRANSACTIONS_MAX - 16)
		server_write(node, nullptr);
	server_die(node);
}

static void acks_are_lost(struct node *node)
{
	node->acks_lost = node->facts.server.writable == TRI_YES;
}

static void cluster_network_is_cut(struct node *node)
{
	node_is_isolated(node);
	node->still_replicates = true;
}

static void link_is_cut_one_way(struct node *node)
{
	node->unreached |= 1u << below(world.count);
}

void fault_at_rejoin(void)
{
	if (world.settled != NEVER || !str_in_list(world.also, "rejoin") || chance(2))
		return;
	struct node *successor = &world.nodes[world.opened - world.nodes];
	trace("! %s: its power fails as the old primary starts", successor->name);
	power_fails(successor);
	if (str_in_list(world.also, "away"))
		successor->boots_at = world.now + 360 * SECOND;
}

/* A run has the later kinds that it names: so a seed goes on meaning what it did when others are added. */
static const struct {
	const char *name;
	void (*strike)(struct node *node);
	const char *kind;
} faults[] = {
    {"its power fails", power_fails, nullptr},
    {"its server is killed", server_die, nullptr},
    {"its server is killed", server_die, nullptr},
    {"its disk is replaced", disk_is_replaced, nullptr},
    {"somebody switches read_only off", replica_is_written_to, nullptr},
    {"its applier stops with an error", applier_stops, nullptr},
    {"it is isolated", node_is_isolated, nullptr},
    {"its replication network is cut", replication_is_cut, nullptr},
    {"all networks heal", networks_heal, nullptr},
    {"its action is killed", action_is_killed, nullptr},
    {"somebody changes durability", durability_is_changed, nullptr},
    {"somebody changes who votes", vote_is_changed, nullptr},
    {"somebody wants it to be the primary", switchover_is_wanted, nullptr},
    {"somebody wants another leaf", leaf_is_wanted, "leaves"},
    {"somebody changes clone-max", clone_max_is_changed, "resize"},
    {"somebody refreshes the resource", resource_is_refreshed, "resize"},
    {"somebody optimises the replicas' tables", tables_are_optimised, "optimise"},
    {"somebody switches semi-sync off", semisync_is_switched_off, "semisync"},
    {"its data disk is lost", data_disk_is_lost, "disk"},
    {"no node has mounted its disk", no_disk_is_mounted, "mount"},
    {"its server hangs", server_hangs, "hang"},
    {"a client takes a lock", client_takes_lock, "lock"},
    {"Pacemaker is stopped there", pacemaker_is_stopped, "leave"},
    {"it is banned", node_is_banned, "ban"},
    {"everybody may run again", everybody_may_run, "leave"},
    {"everybody may run again", everybody_may_run, "ban"},
    {"people give up what was taken alone", alone_is_given_up, "give-up"},
    {"its disk is full", disk_is_full, "full"},
    {"the witness's disk is emptied", witness_disk_is_emptied, "witness"},
    {"the witness is replaced", witness_is_replaced, "witness-replace"},
    {"the witness is added or removed", witness_is_added_or_removed, "witness-add"},
    {"somebody changes its attribute of a witness", witness_attribute_is_changed, "witness-attribute"},
    {"the power of all nodes fails", all_power_fails, "power"},
    {"the power of all nodes fails, and it stays off", one_stays_away, "away"},
    {"it gets older data", data_goes_back, "restore"},
    {"its server is killed in a commit", dies_in_commit, "rejoin"},
    {"its server is killed in a commit", dies_in_commit, "reads"},
    {"acknowledgements to it are lost", acks_are_lost, "acks"},
    {"it is cut off from the cluster's network only", cluster_network_is_cut, "links"},
    {"it cannot connect to one other server", link_is_cut_one_way, "links"},
    {"all data disks fail, and no machine boots", all_disks_fail, "storage"},
    {"the power of all nodes fails, and its disk is mounted late", one_mounts_late, "late"},
    {"the power of all nodes fails, and its server never starts", one_never_starts, "broken"},
    {"somebody writes to the replicas", tables_are_optimised, "standing"},
    {"somebody switches read_only off", replica_is_written_to, "standing"},
    {"the resource is unmanaged", resource_is_unmanaged, "standing"},
    {"Pacemaker probes all nodes", probes_are_sent, "standing"},
    {"the primary refuses logins", logins_are_refused, "standing"},
    {"the primary refuses logins", logins_are_refused, "standing"},
    {"somebody runs `systole run-alone`", alone_is_asked_for, "run-alone"},
    {"somebody runs `systole run-alone`", alone_is_asked_for, "run-alone"},
    {"all other nodes lose their data", replicas_lose_their_data, "copy-waits"},
    {"somebody writes with sql_log_bin=0", rows_are_written_unlogged, "disputes"},
    {"somebody writes with sql_log_bin=0", rows_are_written_unlogged, "disputes"},
    {"somebody writes with sql_log_bin=0", rows_are_written_unlogged, "disputes"},
    {"somebody writes with sql_log_bin=0", rows_are_written_unlogged, "disputes"},
    {"somebody wants it to be the primary", switchover_is_wanted, "disputes"},
    {"somebody wants it to be the primary", switchover_is_wanted, "disputes"},
    {"somebody wants it to be the primary", switchover_is_wanted, "disputes"},
};

/* "all" are those that there were when the first seeds were noted with it. */
static bool is_among(const char *also, const char *kind)
{
	return !kind ||
	       (str_in_list(also, "all") &&
		!str_in_list("give-up full power away restore rejoin reads acks links storage late broken standing run-alone copy-waits "
			     "disputes",
			     kind) &&
		!str_starts(kind, "witness")) ||
	       str_in_list(also, kind);
}

static size_t fault_choose(void)
{
	size_t possible[countof(faults)] = {0}, count = 0;
	for (size_t i = 0; i < countof(faults); i++)
		if (is_among(world.also, faults[i].kind))
			possible[count++] = i;
	return possible[below((int)count)];
}

/* Every other fault is the primary's. */
static struct node *victim(void)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		if (node->resource == PROMOTED && chance(2))
			return node;
	return &world.nodes[below(world.count)];
}

/* Some come while the cluster is still busy with the one before. */
static int respite(void)
{
	static const int longest[] = {SECOND / 2, 4 * SECOND, 25 * SECOND};
	return 1 + below(longest[below(3)]);
}

static void fault_strike(void)
{
	struct node *node = victim();
	size_t fault = fault_choose();
	if (!node->up)
		return;
	trace("! %s: %s", node->name, faults[fault].name);
	faults[fault].strike(node);
}

/* With durability=adaptive, and a primary that is well, nobody need come for the others, as long as the agents of a majority run: those of
 * servers that hang, too. */
static bool goes_on_without(void)
{
	const struct node *primary = nullptr;
	int agents = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		agents +=
		    node->up && !node->absence && !(world.leaves >> (node - world.nodes) & 1) && (!is_witness(node) || witness_votes(node));
	if (agents <= world.count / 2 && world.count > 2)
		return false;
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node->resource == PROMOTED && node == world.opened && node->facts.server.writable == TRI_YES)
			primary = node;
	return world.also && world.durability == DURABILITY_ADAPTIVE && !world.changed && !world.wanted && world.phase == QUIET &&
	       primary && !primary->isolated && !primary->hung && !primary->absence && !primary->recovers && !primary->action.kind;
}

/* Somebody has looked into it. */
static void people_help(void)
{
	if (world.mounted_at)
		disks_are_mounted();
	world.provision_manual = false;
	world.unmanaged_until = 0;
	surplus_is_needed();
	witnesses_mend();
	if (!goes_on_without())
		everybody_may_run(world.nodes);
	resource_is_refreshed(world.nodes);
	for (struct node *node = world.nodes; node < world.end; node++) {
		if (node->facts.server.applier_error)
			node->facts.server.applier = THREAD_RUNNING;
		node->facts.server.applier_error = nullptr;
		node->locked_until = node->refuses_until = 0;
		node->mute = false;
		if (node->resource == PROMOTED || !goes_on_without())
			node->answers_at = world.now;
	}
}

/* Returns when a node has its power, its disk and a server that starts. */
static int back_at(const struct node *node)
{
	int latest = node->boots_at > node->mounted_at ? node->boots_at : node->mounted_at;
	return latest > node->repaired_at ? latest : node->repaired_at;
}

/* In some runs they like to come in the middle of an election. */
void faults_come(void)
{
	if (world.mounted_at && world.now >= world.mounted_at)
		disks_are_mounted();
	for (struct node *node = world.nodes; node < world.end; node++)
		repairs_come(node);
	bool elects = world.phase != QUIET && world.opened && chance(world.mercy);
	if (world.settled != NEVER || (world.now < world.fault_at && !elects))
		return;
	world.struck_at = world.now;
	if (world.faults-- > 0) {
		fault_strike();
		world.fault_at = world.now + respite();
	} else {
		trace("no more faults");
		networks_heal(world.nodes);
		people_help();
		world.settled = world.now + 40 * SECOND;
		for (const struct node *node = world.nodes; node < world.end; node++)
			if (back_at(node) > world.settled)
				world.settled = back_at(node) + 40 * SECOND;
	}
}
