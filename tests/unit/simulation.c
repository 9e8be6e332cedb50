/* One run: the same seed, the same faults at the same moments. */
#include "simulation.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"

struct world world;
struct facts usual;

/* xorshift: a run must not depend on the C library's generator. */
int below(int limit)
{
	world.chaos ^= world.chaos << 13;
	world.chaos ^= world.chaos >> 7;
	world.chaos ^= world.chaos << 17;
	return (int)((world.chaos >> 16) % (uint64_t)limit);
}

bool chance(int of)
{
	return below(of) == 0;
}

void trace(const char *fmt, ...)
{
	va_list args;
	if (!world.trace)
		return;
	va_start(args, fmt);
	fprintf(world.trace, "# %7.2f ", world.now / (double)SECOND);
	vfprintf(world.trace, fmt, args);
	fputc('\n', world.trace);
	va_end(args);
}

/* --- Time --- */

static void machines_run(void)
{
	for (struct node *node = world.nodes; node < world.end; node++) {
		if (!node->up && world.now >= node->boots_at) {
			trace("%s is up", node->name);
			node->up = true;
		}
		if (node->resource != STOPPED && !has_quorum(node))
			node->inquorate_at = world.now;
		if (node->fenced_at && world.now >= node->fenced_at) {
			trace("%s is fenced", node->name);
			power_fails(node);
		}
		if (world.guarded)
			guard_looks(node);
		if (node->hung && world.now >= node->answers_at)
			(node->hung == SERVER_KILLED ? server_die : server_answers)(node);
	}
}

static void clients_write(void)
{
	int room = world.now < world.settled ? TRANSACTIONS_MAX - 20 : TRANSACTIONS_MAX;
	if (world.room)
		room = world.room;
	for (struct node *node = world.nodes; node < world.end; node++) {
		if (node->facts.server.writable != TRI_YES || node->hung || node->suspended_at)
			continue;
		judge_reads(node);
		if (chance(60) && world.written < room)
			server_write(node, nullptr);
	}
}

void tick(void)
{
	world.now++;
	faults_come();
	machines_run();
	if (!world.trying)
		clients_write();
	for (struct node *node = world.nodes; node < world.end; node++) {
		server_replicate(node);
		if (node->action.kind && chance(2))
			action_step(node, &node->action);
		if (node->worker.kind && chance(2))
			action_step(node, &node->worker);
	}
	cluster_act();
}

/* What is always so, and how a server is that has just been launched. */
static const char usual_text[] =
    "managed=yes preference=neutral same_boot=yes sysvars_set=yes datadir_empty=no damaged=no leaving=no copy_whole=no copy_placed=no "
    "aside=no donating=no opened_now=no outsiders_cut=no filling=no synced=no local_role=replica "
    "server.state=up server.writable=no server.agent_writable=no server.receiver=stopped server.applier=stopped server.lagging=no "
    "server.source_on=no server.replica_on=yes server.lossless=yes server.replicas_known=yes server.waiting_known=yes "
    "server.accounts=yes server.user_data=yes server.sessions_known=yes server.copy_wanted=no";

void world_begin(uint64_t seed, int count, enum durability durability)
{
	static char names[NODES_MAX][8] = {"node1", "node2", "node3", "node4", "node5"};
	struct error err;
	world = (struct world){.trace = world.trace,
			       .lie = world.lie,
			       .power_safe = true,
			       .count = count,
			       .clone_max = (uint64_t)count,
			       .durability = durability};
	world.end = world.nodes + count;
	if (facts_parse(usual_text, GTID_FLAVOUR_MYSQL, &usual, &err))
		violated("%s", err.sentence);
	world.chaos = (seed + 1) * 0x9e3779b97f4a7c15;
	world.fencing = count == 2 || chance(2);
	world.pace = chance(2) ? 1 : 1 + below(50);
	world.mercy = chance(2) ? 60 : 1000;
	world.faults = 2 + below(10);
	world.fault_at = 10 * SECOND;
	world.settled = NEVER;
	disputes_reset();
	/* All have the same data, and nobody was ever promoted. */
	world.transactions[world.written++] = (struct transaction){.author = world.nodes, .run = -1, .sequence = 1};
	for (struct node *node = world.nodes; node < world.end; node++) {
		node->name = names[node - world.nodes];
		node->facts = usual;
		node->facts.server = (struct server_facts){.state = SERVER_DEAD};
		node->logged = node->executed = 1;
		node->up = true;
		node->clone_max = world.clone_max;
	}
	world.delicate = chance(5);
	if (world.delicate || chance(4))
		world.nodes[below(count)].facts.preference = world.delicate ? PREFERENCE_NEVER : PREFERENCE_AVOID;
}

/* Tells whether all kinds of faults leave the voters as they are. */
static bool needs_no_fencing(const char *also)
{
	char kind[32];
	for (int length; also && sscanf(also, "%31s%n", kind, &length) == 1; also += length)
		if (!str_in_list("answers mariadb power away rejoin restore reads guard acks links storage late broken standing run-alone "
				 "copy-waits synced disputes",
				 kind))
			return false;
	return true;
}

/* Returns how long after the last fault writes must be acknowledged again. People wait five minutes for a disk that is gone for good. */
static int patience(void)
{
	bool awaits_disk = false;
	for (const struct node *node = world.nodes; node < world.end; node++)
		awaits_disk = awaits_disk || (world.data_gone && node->unproved_at);
	return (awaits_disk ? 540 : 240) * SECOND;
}

void world_finish(void)
{
	while (!*world.violation && world.acknowledged_at < world.settled && world.now - patience() < world.settled) {
		tick();
		if (world.asked)
			answers_try();
	}
	judge_end();
}

bool simulate(uint64_t seed, int count, enum durability durability, const char *also)
{
	world_begin(seed, count, durability);
	world.also = also;
	world.asked = str_in_list(also, "answers");
	world.flavour = str_in_list(also, "mariadb") ? GTID_FLAVOUR_MARIADB : GTID_FLAVOUR_MYSQL;
	world.loses_cache = str_in_list(also, "power");
	world.power_safe = !world.loses_cache || str_in_list(also, "synced");
	world.provision_manual = str_in_list(also, "standing") ? seed % 2 : str_in_list(also, "disputes") && seed % 3 == 0;
	world.disputes = str_in_list(also, "disputes");
	world.faults += world.disputes ? 4 : 0;
	world.guarded = str_in_list(also, "guard");
	world.read = str_in_list(also, "reads");
	/* Where two vote, or one, fencing stands for the others. */
	if (str_in_list(also, "witness"))
		witnesses_begin();
	else
		world.fencing = world.fencing || !needs_no_fencing(also);
	world_finish();
	gtids_free();
	return !*world.violation;
}

static void ticks_pass(int count)
{
	while (count-- > 0)
		tick();
}

static int launches_count(void)
{
	int count = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		count += node->run;
	return count;
}

bool simulate_hiccup(uint64_t seed, int count)
{
	world_begin(seed, count, DURABILITY_ADAPTIVE);
	world.flavour = GTID_FLAVOUR_MYSQL;
	world.fencing = false;
	world.settled = 1; /* no other fault comes */
	ticks_pass(15 * SECOND);
	const struct record before = world.opened->facts.record;
	int launches = launches_count();
	for (struct node *node = world.nodes; node < world.end; node++)
		node->isolated = true;
	ticks_pass(SECOND + below(15 * SECOND));
	for (int first = below(count), i = 0; i < count; i++) {
		world.nodes[(first + i) % count].isolated = false;
		ticks_pass(below(SECOND / (count - 1)));
	}
	ticks_pass(15 * SECOND);
	if (record_newer(&world.opened->facts.record, &before) || launches_count() != launches)
		violated("the hiccup has cost an election, a restart, or writes without a replica");
	gtids_free();
	return !*world.violation;
}

bool simulate_witness_failover(uint64_t seed)
{
	world_begin(seed, 3, DURABILITY_ADAPTIVE);
	world.flavour = GTID_FLAVOUR_MYSQL;
	witnesses_begin();
	world.fencing = false;
	world.settled = 1; /* no other fault comes */
	world.nodes[0].facts.preference = world.nodes[1].facts.preference = PREFERENCE_NEUTRAL;
	ticks_pass(20 * SECOND);
	struct node *old = &world.nodes[world.opened - world.nodes];
	power_fails(old);
	old->boots_at = NEVER;
	for (int end = world.now + 30 * SECOND; world.opened == old && world.now < end;)
		tick();
	if (world.opened == old || world.opened->facts.server.source_on != TRI_NO)
		violated("the replica has not taken over, or its clients wait for a monitor");
	gtids_free();
	return !*world.violation;
}
