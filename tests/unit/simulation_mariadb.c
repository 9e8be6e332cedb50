/* Where MariaDB differs from MySQL. tests/cluster/assumptions shows each of these on a real server. */
#include "simulation.h"

#define SEQUENCE_MARGIN 1000000 /* as in src/run/replication/marker.c */

bool is_mariadb(void)
{
	return world.flavour == GTID_FLAVOUR_MARIADB;
}

/* Returns the highest sequence number among these transactions, of one author or, with NULL, of all. */
static uint64_t sequence_of(uint64_t transactions, const struct node *author)
{
	uint64_t sequence = 0;
	for (; transactions; transactions &= transactions - 1) {
		const struct transaction *t = &world.transactions[__builtin_ctzll(transactions)];
		if (t->sequence > sequence && (!author || t->author == author))
			sequence = t->sequence;
	}
	return sequence;
}

uint64_t mariadb_sequence_next(const struct node *node)
{
	return sequence_of(node->logged, nullptr) + 1;
}

uint64_t mariadb_sequence_of_marker(const struct node *node, const struct facts *facts, bool unproved)
{
	uint64_t next = mariadb_sequence_next(node);
	if (world.reuses_gtids)
		return next;
	if (next <= node->memory.truncated)
		next = node->memory.truncated + 1;
	return unproved && facts->amnesia >= AMNESIA_DATA ? next + SEQUENCE_MARGIN : next;
}

struct gtid_set *mariadb_position(uint64_t transactions)
{
	_cleanup_strbuf_ struct strbuf text = {0};
	strbuf_add(&text, "");
	for (const struct node *node = world.nodes; node < world.nodes + NODES_MAX; node++) {
		unsigned long long sequence = sequence_of(transactions, node);
		if (sequence)
			strbuf_addf(&text, "%s0-%s-%llu", text.length ? "," : "", server_uuid(node), sequence);
	}
	return gtid_set_parse(GTID_FLAVOUR_MARIADB, text.text);
}

bool mariadb_serves(const struct node *source, uint64_t held, uint64_t *ret_unsent)
{
	*ret_unsent = source->logged;
	if (!held)
		return true;
	const struct transaction *last = &world.transactions[63 - __builtin_clzll(held)];
	for (uint64_t log = source->logged; log;) {
		int newest = 63 - __builtin_clzll(log);
		if (world.transactions[newest].author == last->author && world.transactions[newest].sequence == last->sequence) {
			*ret_unsent &= ~log;
			return true;
		}
		log &= ~(1ull << newest);
	}
	return false;
}

void mariadb_truncate(struct node *node)
{
	uint64_t prepared = node->logged & ~node->flushed;
	trace("%s drops %d prepared commits", node->name, __builtin_popcountll(prepared));
	amnesia_begins(node, AMNESIA_DATA, node->facts.primary_epoch);
	node->memory.truncated = sequence_of(node->logged, nullptr);
	node->logged &= ~prepared;
}
