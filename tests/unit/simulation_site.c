/* Two sites. The simulated cluster is one of them. The other is a single server that takes over, writes and gives way as the script says.
 * Left out: the ticket's record in the CIB, a forgotten ticket, and the question that a promotion asks the other site. */
#include "cli/view/site.h"
#include "core/facts/topology.h"
#include "core/replica/decide_site.h"
#include "simulation.h"

#define DATABASE 7	   /* the identity of both sites' data */
#define WATCH (3 * SECOND) /* a primary asks the other site so often */
#define VOTERS 3

struct site_rules site_rules;

/* --- What the agent sees and does --- */

static bool has_taken_over(struct facts facts)
{
	facts.server.identity.database = facts.site.data_identity.database = DATABASE;
	return site_has_taken_over(&facts);
}

static void site_ask(const struct node *node, struct peer_facts *site)
{
	const struct node *far = world.far;
	site->asked = tri_of(server_reached(node, far));
	if (site->asked != TRI_YES)
		return;
	site->position = gtids(far->executed);
	site->purged = gtids(0);
	site->uuid = server_uuid(far);
	site->data_epoch = data_epoch(far->executed);
	site->data_epoch_known = TRI_YES;
}

static void ticket_revoke(const struct node *node)
{
	if (!world.barred)
		trace("%s revokes the ticket", node->name);
	world.barred = true;
}

void site_is_observed(const struct node *node, unsigned int look, struct facts *facts)
{
	facts->site = (struct peer_facts){.name = world.far->name, .address = world.far->name};
	if (!(look & LOOK_PRIMARY) || facts_primary(facts))
		return;
	site_ask(node, &facts->site);
	if (has_taken_over(*facts))
		ticket_revoke(node);
}

/* As the detached process of src/run/replication/site_watch.c does. */
static void primaries_watch(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++) {
		if (node->facts.server.writable != TRI_YES)
			continue;
		struct facts facts = {.promised = node->facts.promised,
				      .record = node->facts.record,
				      .server = {.data_epoch = data_epoch(node->executed), .data_epoch_known = TRI_YES},
				      .site.name = world.far->name};
		site_ask(node, &facts.site);
		if (has_taken_over(facts))
			ticket_revoke(node);
	}
}

/* --- Time, faults, and the other site --- */

static void fault_strike(void)
{
	struct node *node = &world.nodes[below(world.count)];
	if (!node->up)
		return;
	int kind = below(3);
	trace("! %s: %s", node->name, kind == 0 ? "its power fails" : kind == 1 ? "its server is killed" : "its action is killed");
	if (kind == 0)
		power_fails(node);
	else if (kind == 1)
		server_die(node);
	else if (node->action.kind)
		action_kill(node);
}

static void site_tick(void)
{
	tick();
	if (world.now % WATCH == 0)
		primaries_watch();
}

/* Lets time pass, in which clients write a few rows if they can, and one fault may come. */
static void time_passes(int ticks)
{
	int fault_at = chance(2) ? below(ticks) : NEVER;
	world.room = world.written + 4;
	for (int i = 0; i < ticks; i++) {
		if (i == fault_at)
			fault_strike();
		site_tick();
	}
}

/* Returns false, with a violation, if the state does not come within four minutes. */
static bool awaits(bool (*state)(void), const char *what)
{
	for (int end = world.now + 240 * SECOND; !*world.violation && !state(); site_tick())
		if (world.now >= end)
			violated("waited in vain until %s", what);
	return !*world.violation;
}

static bool has_primary(void)
{
	return world.opened && world.opened->facts.server.writable == TRI_YES && world.opened->resource == PROMOTED && world.phase == QUIET;
}

static bool is_closed(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node->facts.server.writable == TRI_YES || node->resource == PROMOTED || node->action.kind == PROMOTE)
			return false;
	return world.barred;
}

static bool all_answer(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node->resource != UNPROMOTED || node->recovers || node->facts.server.state != SERVER_UP)
			return false;
	return is_closed();
}

static bool all_follow_far(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node->executed != world.far->executed)
			return false;
	return all_answer();
}

static void far_writes(uint64_t mark)
{
	struct node *far = world.far;
	world.transactions[world.written] = (struct transaction){.author = far, .mark = mark, .sequence = mariadb_sequence_next(far)};
	far->logged = far->executed |= 1ull << world.written++;
}

/* The other site is promoted with these transactions, and takes some writes. */
static void far_takes_over(uint64_t transactions)
{
	trace("the other site takes over");
	world.far->logged = world.far->executed = transactions;
	far_writes(site_term_after(data_epoch(transactions)) + 1);
	for (int rows = below(3); rows > 0; rows--)
		far_writes(0);
}

static void judge_far_gives_way(void)
{
	uint64_t epoch = data_epoch(world.far->executed);
	const struct facts facts = {
	    .promised = epoch,
	    .record.epoch = epoch,
	    .server = {.data_epoch = epoch, .data_epoch_known = TRI_YES},
	    .site = {
		.name = world.far->name, .asked = TRI_YES, .data_epoch = data_epoch(world.opened->logged), .data_epoch_known = TRI_YES}};
	if (!has_taken_over(facts))
		violated("this site is active in epoch %llu, and the other does not give way", (unsigned long long)facts.site.data_epoch);
}

/* --- What people do --- */

/* Returns whether `systole site --take-back` would refuse because of a node. */
static bool take_back_is_refused(void)
{
	struct node_view views[VOTERS];
	const struct database database = {.nodes = views, .count = VOTERS};
	for (int i = 0; i < VOTERS; i++) {
		const struct node *node = &world.nodes[i];
		views[i] = (struct node_view){.name = node->name, .online = node->up, .standby = node->absence == KEPT_DOWN};
		views[i].published.position = node->facts.server.state == SERVER_UP ? gtids(node->executed) : nullptr;
	}
	_cleanup_free_ char *why = why_not_own_history(&database, gtids(world.far->executed));
	return why && !site_rules.promotes_any_history;
}

static bool promises_are_published(void)
{
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node->absence ? node->resource != STOPPED : node->shown.promised < node->facts.promised)
			return false;
	return true;
}

/* Follows the runbook. Returns false if too few nodes have the site's own transactions for an election. */
static bool take_back(void)
{
	int kept_out = 0;
	if (take_back_is_refused())
		for (struct node *node = world.nodes; node < world.end; node++)
			if (!(node->executed & ~world.far->executed)) {
				trace("%s is put in standby", node->name);
				node->absence = KEPT_DOWN;
				kept_out++;
			}
	if (kept_out > 1)
		return false;
	if (take_back_is_refused())
		violated("the take-back is refused, although each node has the site's own transactions or is in standby");
	uint64_t term = site_term_to_take_back(world.property.epoch, data_epoch(world.far->executed));
	trace("the site is taken back, with epoch %llu", (unsigned long long)term);
	for (struct node *node = world.nodes; node < world.end && !site_rules.promises_nothing; node++)
		if (!node->absence && node->facts.promised && node->facts.promised < term)
			node->facts.promised = term;
	return awaits(promises_are_published, "the promises are published");
}

/* The other site takes over while the link is cut. One replica here may have been cut off from its primary since then. */
static bool mistake_is_undone(void)
{
	struct node *lagging = &world.nodes[below(world.count)];
	uint64_t sent = world.opened->executed;
	lagging->replication_cut = lagging != world.opened && chance(2);
	world.far->replication_cut = true;
	far_takes_over(sent);
	time_passes(10 * SECOND);
	world.far->replication_cut = false;
	if (!awaits(is_closed, "this site gives way"))
		return false;
	lagging->replication_cut = false;
	time_passes(1 + below(40 * SECOND));
	/* Without writes of its own, the site is simply the standby. */
	return awaits(all_answer, "all servers answer") && world.acknowledged & ~sent && take_back();
}

/* The sites are switched, and this one replicates until it has everything. */
static bool switched_away(void)
{
	world.barred = true;
	if (!awaits(all_answer, "this site has no primary"))
		return false;
	far_takes_over(world.opened->executed);
	time_passes(1 + below(40 * SECOND));
	if (!awaits(all_follow_far, "this site has caught up"))
		return false;
	world.acknowledged |= world.far->executed;
	return true;
}

bool simulate_sites(uint64_t seed, enum durability durability, enum gtid_flavour flavour, enum site_story story)
{
	static char name[] = SITE_NAME;
	world_begin(seed, VOTERS, durability);
	world.flavour = flavour;
	world.fault_at = world.mercy = NEVER; /* the script has its own faults */
	world.delicate = false;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->facts.preference = PREFERENCE_NEUTRAL;
	world.far = &world.nodes[NODES_MAX - 1];
	*world.far = (struct node){.name = name, .facts = usual, .up = true, .logged = 1, .executed = 1};
	world.room = 5;
	if (awaits(has_primary, "there is a first primary"))
		time_passes(10 * SECOND);
	if (awaits(has_primary, "there is a primary") && (story == STORY_MISTAKE ? mistake_is_undone() : switched_away())) {
		trace("the ticket is granted");
		world.barred = false;
		time_passes(10 * SECOND);
		if (awaits(has_primary, "this site is active again"))
			judge_far_gives_way();
		site_rules.stories_ended++;
		world.room = 0;
		world.fault_at = world.faults = 0;
		world_finish();
	}
	gtids_free();
	return !*world.violation;
}
