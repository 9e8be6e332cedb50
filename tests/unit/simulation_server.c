/* Servers, as far as the protocol depends on them. */
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "simulation.h"

bool nodes_meet(const struct node *a, const struct node *b)
{
	return a->up && b->up && (a == b || (!a->isolated && !b->isolated));
}

bool server_reached(const struct node *from, const struct node *node)
{
	bool linked = from == node || ((!from->isolated || from->still_replicates) && (!node->isolated || node->still_replicates));
	return from->up && node->up && linked && !(from->unreached >> (node - world.nodes) & 1) && node->facts.server.state == SERVER_UP &&
	       !node->hung && !from->replication_cut && !node->replication_cut;
}

static bool acknowledges(const struct node *replica)
{
	return replica->facts.server.replica_on == TRI_YES;
}

/* A broken connection looks alive for a while. */
uint64_t server_replicas(const struct node *node)
{
	uint64_t count = 0;
	for (struct node *replica = world.nodes; replica < world.end; replica++)
		count += replica->facts.server.receiver == THREAD_RUNNING && replica->source == node && acknowledges(replica) &&
			 (server_reached(replica, node) || chance(2));
	return count;
}

/* Recovery commits whatever is in the binary log. */
void server_launch(struct node *node)
{
	node->facts.server = usual.server;
	node->executed = node->flushed = node->logged;
	node->target = 0;
	node->left_killed = 0;
}

void server_die(struct node *node)
{
	node->facts.server = (struct server_facts){.state = SERVER_DEAD};
	node->run++;
	node->hung = SERVER_UNKNOWN;
	node->by_hand = node->locked_until = 0;
	node->mute = node->acks_lost = false;
	memset(node->acknowledged_by, 0, sizeof(node->acknowledged_by));
}

void server_is_killed(struct node *node)
{
	if (node->hung == SERVER_KILLED)
		return;
	trace("the server of %s is killed, and has yet to end", node->name);
	node->hung = SERVER_KILLED;
	node->answers_at = world.now + SECOND + world.now % 20 * SECOND;
}

void server_answers(struct node *node)
{
	trace("the server of %s answers again", node->name);
	node->hung = SERVER_UNKNOWN;
	/* No monitor could see it before. */
	if (node->by_hand)
		node->by_hand = world.now;
	server_commit(node);
}

void server_commit(struct node *node)
{
	const struct server_facts *server = &node->facts.server;
	for (uint64_t waiting = node->hung ? 0 : node->logged & ~node->executed; waiting; waiting &= waiting - 1) {
		int transaction = __builtin_ctzll(waiting);
		if (server->source_on == TRI_YES && (uint64_t)__builtin_popcount(node->acknowledged_by[transaction]) < server->wait_count)
			continue;
		node->executed |= 1ull << transaction;
		node->silent_since = world.now;
		judge_commit(node, transaction);
	}
}

uint64_t server_counted(const struct node *node)
{
	return is_mariadb() ? node->logged : node->executed;
}

void server_hears(struct node *node, const struct node *replica)
{
	for (int transaction = 0; transaction < world.written; transaction++)
		node->acknowledged_by[transaction] |= (uint8_t)(1 << (replica - world.nodes));
}

/* There are no more to tell apart. This one only has whoever has received everything acknowledge it. */
static void write_unnumbered(struct node *node)
{
	for (struct node *replica = world.nodes; replica < world.end; replica++)
		if (replica->source == node && replica->facts.server.receiver == THREAD_RUNNING && acknowledges(replica) &&
		    !replica->hung && server_reached(replica, node) && !(node->logged & ~(replica->logged | replica->received)))
			server_hears(node, replica);
	server_commit(node);
}

void server_write(struct node *node, const struct transaction *marker)
{
	if (world.written == TRANSACTIONS_MAX) {
		write_unnumbered(node);
		return;
	}
	if (node->logged == node->executed)
		node->silent_since = world.now;
	struct transaction *t = &world.transactions[world.written];
	*t = marker ? *marker : (struct transaction){0};
	t->author = node;
	t->run = node->run;
	if (!t->sequence)
		t->sequence = mariadb_sequence_next(node);
	node->logged |= 1ull << world.written++;
	server_commit(node);
}

/* The next transaction of its source. To acknowledge it is to acknowledge everything before it. */
static void receive(struct node *node)
{
	uint64_t missing = node->source->logged & ~(node->logged | node->received);
	if (is_mariadb() && !mariadb_serves(node->source, node->received ? node->received : node->logged, &missing)) {
		static char refusal[] = "error 1236: connecting slave requested to start from a GTID which is not in the master's binlog";
		trace("%s refuses %s with error 1236", node->source->name, node->name);
		node->facts.server.receiver = THREAD_STOPPED;
		node->facts.server.receiver_error = refusal;
		return;
	}
	if (!missing)
		return;
	node->received |= missing & -missing;
	node->memory.synced &= ~(missing & -missing);
	if (world.power_safe && acknowledges(node) && !world.holds_nothing)
		node->memory.synced = node->received;
	for (int transaction = acknowledges(node) && !node->source->acks_lost ? __builtin_ctzll(missing) : -1; transaction >= 0;
	     transaction--)
		node->source->acknowledged_by[transaction] |= (uint8_t)(1 << (node - world.nodes));
	server_commit(node->source);
}

static void apply(struct node *node, int transaction)
{
	static char disorder[] = "error 1950: an attempt was made to binlog a GTID which would create an out-of-order sequence number";
	if (is_mariadb() && world.transactions[transaction].sequence < mariadb_sequence_next(node)) {
		node->facts.server.applier = THREAD_STOPPED;
		node->facts.server.applier_error = disorder;
		return;
	}
	node->logged |= 1ull << transaction;
	node->drained++;
	server_commit(node);
}

void server_replicate(struct node *node)
{
	if (node->hung)
		return;
	if (world.now % SECOND == 0 && node->facts.server.state == SERVER_UP)
		node->flushed = node->executed;
	uint64_t relayed = node->received & ~node->logged;
	if (relayed && node->facts.server.applier == THREAD_RUNNING && world.now >= node->locked_until && chance(world.pace))
		apply(node, __builtin_ctzll(relayed));
	if (node->facts.server.receiver == THREAD_RUNNING && server_reached(node, node->source) && !node->source->mute)
		receive(node);
}

uint64_t data_epoch(uint64_t transactions)
{
	uint64_t epoch = 0;
	for (int t = 0; t < world.written; t++)
		if (transactions >> t & 1 && world.transactions[t].mark > epoch)
			epoch = world.transactions[t].mark;
	return epoch;
}

char *server_uuid(const struct node *node)
{
	static char uuids[NODES_MAX][40] = {"00000001-0000-0000-0000-000000000000", "00000002-0000-0000-0000-000000000000",
					    "00000003-0000-0000-0000-000000000000", "00000004-0000-0000-0000-000000000000",
					    "00000005-0000-0000-0000-000000000000"};
	static char ids[NODES_MAX][2] = {"1", "2", "3", "4", "5"};
	return is_mariadb() ? ids[node - world.nodes] : uuids[node - world.nodes];
}

static struct {
	uint64_t transactions;
	struct gtid_set *set;
} sets[4096]; /* hashed */

static struct gtid_set *gtids_parse(uint64_t transactions)
{
	_cleanup_strbuf_ struct strbuf text = {0};
	strbuf_add(&text, "");
	for (int t = 0; t < world.written; t++) {
		const struct node *author = world.transactions[t].author;
		int first = t;
		if (!(transactions >> t & 1))
			continue;
		while (t + 1 < world.written && transactions >> (t + 1) & 1 && world.transactions[t + 1].author == author)
			t++;
		strbuf_addf(&text, "%s%s:%d-%d", text.length ? "," : "", server_uuid(author), first + 1, t + 1);
	}
	return gtid_set_parse(GTID_FLAVOUR_MYSQL, text.text);
}

struct gtid_set *gtids(uint64_t transactions)
{
	size_t slot = transactions * 0x9e3779b97f4a7c15 >> 52;
	while (sets[slot].set && sets[slot].transactions != transactions)
		slot = (slot + 1) % countof(sets);
	if (!sets[slot].set)
		sets[slot].set = is_mariadb() ? mariadb_position(transactions) : gtids_parse(transactions);
	sets[slot].transactions = transactions;
	return sets[slot].set;
}

void gtids_free(void)
{
	for (size_t slot = 0; slot < countof(sets); slot++)
		gtid_set_freep(&sets[slot].set);
}

void gtids_forget(int first)
{
	for (size_t slot = 0; slot < countof(sets); slot++)
		if (sets[slot].set && sets[slot].transactions >> first)
			gtid_set_freep(&sets[slot].set);
}
