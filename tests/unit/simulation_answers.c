/* `systole` is asked in every state, and what it allows is done in a copy of the world. Nobody helps there: what was broken stays so. */
#include <string.h>

#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/view/judge.h"
#include "cli/view/safety.h"
#include "cli/view/summary.h"
#include "core/report/state_word.h"
#include "simulation.h"

/* An answer is as old as the last monitors: see doc/reference/states.md. */
#define SEEN_AFTER (6 * SECOND)
/* Of transactions that can be told apart, for the marks of elections and one of a client. */
#define ROOM 12

struct answers answers;

struct screen {
	struct overview overview;
	struct database database;
	struct node_view nodes[NODES_MAX];
};

/* What the CIB, the attributes and the servers say to a node of the majority. */
static struct node_view view_of(struct node *node)
{
	struct node_view view = {.name = node->name, .online = is_member(node), .fencing = world.fencing ? FENCING_WORKS : FENCING_OFF};
	view.witness = world.witnesses >> (node - world.nodes) & 1;
	if (!view.online)
		return view;
	view.published = node->shown;
	view.published.flavour = world.flavour;
	view.published.ill = tri_of(node->mute);
	view.published.asked = node->facts.server.state == SERVER_DEAD ? TRI_NO : node->hung ? TRI_UNKNOWN : TRI_YES;
	for (const struct node *other = world.nodes; other < world.end; other++)
		view.published.clients += other->source == node && other->facts.server.receiver == THREAD_RUNNING &&
					  other->facts.server.replica_on == TRI_YES && server_reached(other, node);
	view.stopped = node->resource == STOPPED && node->action.kind != START;
	view.why_not_allowed = node->absence == BANNED ? "banned" : nullptr;
	view.receives = tri_of(node->counts && node->counts == counts_stamp(node->shown.promised, &node->shown.record));
	view.non_voting = leaves_of(world.leaves, world.clone_max) >> (node - world.nodes) & 1;
	view.unfit = node->unfit;
	if (node->resource != STOPPED && node->shown.role != ROLE_WITNESS) {
		view.word = (char *)node->word;
		view.state = node_state_parse(node->word);
		view.trouble_id = node->trouble_id;
		view.trouble = node->trouble_id ? node->said : nullptr;
	}
	return view;
}

static void screen_take(struct screen *screen)
{
	static char name[] = "db", *parameters[] = {nullptr};
	screen->database = (struct database){.name = name,
					     .parameters = parameters,
					     .managed = true,
					     .notifies = true,
					     .instances = world.clone_max,
					     .durability = world.durability,
					     .record = world.property,
					     .nodes = screen->nodes,
					     .count = (size_t)world.count};
	screen->overview = (struct overview){.size = (uint64_t)world.count, .databases = &screen->database, .count = 1};
	for (int i = 0; i < world.count; i++) {
		screen->nodes[i] = view_of(&world.nodes[i]);
		screen->overview.members += screen->nodes[i].online;
	}
	screen->overview.quorum = screen->overview.members > 0;
}

static void stays_off(struct node *node)
{
	power_fails(node);
	node->boots_at = NEVER;
}

/* True: it is done. */
static bool fails(struct node *node)
{
	stays_off(node);
	return true;
}

static bool is_stopped(struct node *node)
{
	node->absence = LEFT;
	return has_left(node) && !node->action.kind && fails(node);
}

/* Keeps the instance down as `systole restart` does, which leaves the number of voters as it is. */
static bool server_is_stopped(struct node *node)
{
	node->absence = KEPT_DOWN;
	return node->resource == STOPPED && !node->action.kind;
}

static bool is_promoted(struct node *node)
{
	world.wanted = node;
	return node->resource == PROMOTED && node->facts.server.writable == TRI_YES;
}

static struct node *writable(void)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		if (is_member(node) && node->facts.server.writable == TRI_YES)
			return node;
	return nullptr;
}

/* The laws are judged on the way. */
static bool writes_go_on(unsigned int nodes, bool (*happens)(struct node *node))
{
	int done_at = world.now, written_at = 0;
	world.settled = world.now;
	world.trying = true;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->boots_at = NEVER;
	for (int end = world.now + 240 * SECOND; world.now < end && !*world.violation; tick()) {
		for (int i = 0; i < world.count; i++)
			if (nodes >> i & 1 && happens(&world.nodes[i])) {
				nodes &= ~(1u << i);
				done_at = world.now;
			}
		if (!nodes && world.acknowledged_at > done_at)
			return true;
		struct node *open = writable();
		if (!nodes && world.now > done_at && open && !open->hung && (!written_at || world.now > written_at + 30 * SECOND)) {
			server_write(open, nullptr);
			written_at = world.now;
		}
	}
	return false;
}

static bool writes_go_on_as_it_is(void)
{
	const struct world before = world;
	bool go_on = writes_go_on(0, nullptr);
	gtids_forget(before.written);
	world = before;
	return go_on;
}

static void try_out(const char *answer, unsigned int nodes, bool (*happens)(struct node *node))
{
	const struct world before = world;
	/* A broken or diverged replica may stop while commits wait in any case. */
	const struct node *first = &world.nodes[__builtin_ctz(nodes)];
	bool is_broken = str_starts(first->said, "broken") || first->shown.diverged == TRI_YES;
	if (happens != fails && world.durability == DURABILITY_MAJORITY && is_broken && !writes_go_on_as_it_is())
		return;
	trace("? %s: nodes %#x", answer, nodes);
	if (!writes_go_on(nodes, happens)) {
		violated("`systole` said \"%s\" of the nodes %#x at %.2f s, and nobody can write", answer, nodes,
			 before.now / (double)SECOND);
		return;
	}
	gtids_forget(before.written);
	world = before;
	answers.tried++;
}

static void problem_count(void *data, const struct finding *finding)
{
	*(int *)data += finding->reason == REASON_NO_PRIMARY;
}

static struct allowed allowed_by(const struct screen *screen)
{
	const struct database *database = &screen->database;
	struct allowed allowed = {.spare = (unsigned int)database_failures_tolerated(&screen->overview, database), .faults = world.faults};
	for (int i = 0; i < world.count && database_primary(database); i++) {
		const struct node_view *node = &screen->nodes[i];
		enum tri may, server_may;
		_cleanup_free_ char *sentence = node_stop_verdict(&screen->overview, database, node, &may),
				    *server = server_stop_verdict(&screen->overview, database, node, &server_may),
				    *unfit = why_not_promotable(database, node);
		allowed.online |= (unsigned int)node->online << i;
		allowed.stop |= (unsigned int)(node->online && may == TRI_YES) << i;
		allowed.stop_server |= (unsigned int)(node->online && may != TRI_YES && server_may == TRI_YES) << i;
		allowed.promote |= (unsigned int)(!unfit && node != database_primary(database)) << i;
	}
	allowed.spare += answers.boast && allowed.spare;
	return allowed;
}

void answers_try(void)
{
	struct screen screen;
	int problems = 0;
	if (world.now % (SECOND / 2))
		return;
	screen_take(&screen);
	screen_judge(&screen.overview);
	if (world.now < world.struck_at + SEEN_AFTER || world.written > TRANSACTIONS_MAX - ROOM)
		return;
	safety_check(&screen.overview, &screen.database, problem_count, &problems);
	world.unserved = writable() || problems ? 0 : world.unserved + SECOND / 2;
	if (world.unserved > SEEN_AFTER)
		violated("there is no primary, and `systole check` has no problem");
	const struct allowed allowed = allowed_by(&screen);
	if (memcmp(&allowed, &world.allowed, sizeof(allowed)) == 0)
		return;
	world.allowed = allowed;
	for (unsigned int nodes = 1; nodes < 1u << world.count && !*world.violation; nodes++) {
		unsigned int count = (unsigned int)__builtin_popcount(nodes);
		if (count == allowed.spare && !(nodes & ~allowed.online))
			try_out("may fail", nodes, fails);
		if (count == 1 && nodes & allowed.stop)
			try_out("may be stopped", nodes, is_stopped);
		if (count == 1 && nodes & allowed.stop_server)
			try_out("its server may be stopped", nodes, server_is_stopped);
		if (count == 1 && nodes & allowed.promote)
			try_out("can be promoted", nodes, is_promoted);
	}
}
