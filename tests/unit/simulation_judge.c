/* The laws, in the words of somebody who sees everything. */
#include "core/config/config.h"
#include "core/election/decide_proof.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "simulation.h"

void violated(const char *fmt, ...)
{
	va_list args;
	if (*world.violation)
		return;
	va_start(args, fmt);
	vsnprintf(world.violation, sizeof(world.violation), fmt, args);
	va_end(args);
	trace("*** %s", world.violation);
}

static int first(uint64_t transactions)
{
	return __builtin_ctzll(transactions);
}

/* With durability=async nothing is promised but that writes go on. */
static bool promised(void)
{
	return world.durability != DURABILITY_ASYNC;
}

void judge_commit(const struct node *node, int transaction)
{
	const struct transaction *t = &world.transactions[transaction];
	if (t->mark || t->author != node || t->run != node->run || world.abandoned >> transaction & 1)
		return;
	world.acknowledged_at = world.now;
	/* The only instance waits for nobody, whoever has seen to that. */
	bool by_hand = node->by_hand && !(node->clone_max == 1 && node->facts.record.mode == RECORD_ALONE);
	/* Somebody told the server to wait for nobody: it goes on, and nothing was promised, until the next monitors have seen it. */
	if (by_hand && promised() && world.now - node->by_hand > 20 * SECOND)
		violated("%s acknowledges #%d, for somebody has switched semi-sync off, and no monitor switches it on", node->name,
			 transaction);
	if (by_hand)
		return;
	world.acknowledged |= 1ull << transaction;
	judge_copies(node, transaction);
	/* Whoever was superseded may still hear of an acknowledgement that was given before. */
	if (promised() && world.opened != node && !(world.opened->logged >> transaction & 1))
		violated("%s acknowledges #%d, and %s has taken writes since then without it", node->name, transaction, world.opened->name);
}

void judge_opening(const struct node *node)
{
	if (!(node->executed & 1))
		violated("%s takes writes, and has nothing of what there was", node->name);
	uint64_t lost = world.acknowledged & ~node->executed;
	if (lost && promised())
		violated("#%d was acknowledged, and %s takes writes without it", first(lost), node->name);
	world.opened = node;
	world.opened_at = world.now;
}

void judge_unproved(const struct node *node)
{
	trace("%s says that writes may be lost", node->name);
	if (!world.given_up)
		violated("%s has given up writes by itself", node->name);
	world.unproved++;
	world.acknowledged &= node->logged;
}

/* Replicas that sync before they acknowledge need nobody after a power cut, and no cluster does while all its disks are there. */
void judge_giving_up(const struct node *node)
{
	bool is_missing = false;
	for (const struct node *other = world.nodes; other < world.end; other++)
		is_missing = is_missing || other->facts.server.state != SERVER_UP || other->mounted_at;
	trace("people end the wait of %s for proof", node->name);
	if (!world.data_gone && (!is_missing || (world.power_safe && !is_mariadb())))
		violated("%s has waited for a person, although no data is gone", node->name);
}

/* What clients read through the virtual IP must stay, like what was acknowledged. It starts when the promotion's notifications are over. */
void judge_reads(const struct node *node)
{
	if (world.guarded && node != world.opened && world.now - world.opened_at > 5 * SECOND)
		violated("%s still serves clients, 5 s after %s has begun to", node->name, world.opened->name);
	if (!world.read || node != world.opened || world.phase != QUIET || node->resource != PROMOTED || node->recovers || !is_member(node))
		return;
	for (uint64_t unread = node->executed & ~world.acknowledged; unread; unread &= unread - 1) {
		const struct transaction *t = &world.transactions[first(unread)];
		if (t->mark || t->run < 0)
			continue;
		trace("a client reads #%d on %s", first(unread), node->name);
		world.acknowledged |= 1ull << first(unread);
	}
}

void judge_loss(const struct node *node, uint64_t removed)
{
	uint64_t lost = removed & world.acknowledged;
	for (struct node *keeper = world.nodes; keeper < world.end; keeper++)
		lost &= ~(keeper->logged | keeper->received);
	if (lost && promised())
		violated("#%d was acknowledged, and %s has removed the only copy of it", first(lost), node->name);
}

/* A node that was called diverged for a transaction has no rights while it still holds that, and the primary still lacks it. */
void judge_standing(struct node *node, const struct facts *facts, const struct publication *publication)
{
	if (!world.opened)
		return;
	uint64_t errant = node->executed & ~world.opened->logged;
	if (str_equal(publication->word, STATE_DIVERGED))
		node->known_errant |= errant;
	node->known_errant &= errant;
	if (!node->known_errant)
		return;
	const char *right = nullptr;
	if (publication->score > SCORE_NONE && !facts_without_primary(facts))
		right = "has a score";
	else if (publication->reads == TRI_YES)
		right = "serves reads";
	else if (publication->counts)
		right = "counts for a failover";
	else if (str_in_list("replica leaf", publication->word))
		right = "is called a replica";
	if (right)
		violated("%s was known to have diverged by #%d, and now %s", node->name, first(node->known_errant), right);
}

void judge_end(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++)
		trace("%s ends with score %d | %s", node->name, node->score, node->unfit);
	for (const struct node *node = world.nodes; node < world.end && world.opened; node++) {
		uint64_t own = node->logged & ~world.opened->logged;
		bool replicates = node->source == world.opened && node->facts.server.receiver == THREAD_RUNNING && node->counts;
		if (own && replicates && gtid_set_contains(gtids(world.opened->logged), gtids(node->logged)))
			violated("%s differs from its primary in #%d, and the positions do not show it", node->name, first(own));
	}
	if (world.acknowledged_at < world.settled)
		violated("writes hang: all nodes are well, and none was acknowledged for %d s", (world.now - world.settled) / SECOND);
}
