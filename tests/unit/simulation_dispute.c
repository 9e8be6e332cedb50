/* Rows that were written past the binary log, the comparison that finds them, and the law that a dispute stays a person's.
 *
 * Each such write is a bit, and belongs to one of two tables. The results and all that is concluded from them are the real ones. */
#include "core/compare/decide_drift.h"
#include "core/facts/topology.h"
#include "core/replica/divergence.h"
#include "simulation.h"

enum {
	TABLES = 2,
	SETTLE = 5 * SECOND, /* a new primary compares nothing for so long */
};

struct dispute_rules dispute_rules;

static struct party {
	uint64_t rows, data_id;
	char *stored, *published; /* its copy of the results, and its attribute */
	uint64_t drift;		  /* the table for which it is barred; 0: none */
	int routine_at;
	uint64_t known; /* the judge's: rows in which a published comparison has found it to differ from a primary */
	const struct node *known_against;
	bool is_outvoted; /* the judge's: it has differed in a table in which another replica has matched the same primary */
} parties[NODES_MAX];

/* The judge's. Of all rows, those that a comparison has found on only one side; and those that a primary has had, so that clients may
 * have read them. */
static uint64_t proved, served;
static int writes;

static struct party *party_of(const struct node *node)
{
	return &parties[node - world.nodes];
}

static uint64_t rows_of_table(uint64_t table)
{
	return 0x5555555555555555u << table;
}

static uint64_t now(void)
{
	return 1800000000 + (uint64_t)world.now / SECOND;
}

void disputes_reset(void)
{
	for (struct party *party = parties; party < parties + NODES_MAX; party++) {
		free(party->stored);
		free(party->published);
		*party = (struct party){.data_id = 1};
	}
	proved = served = 0;
	writes = 0;
}

void rows_are_written_unlogged(struct node *node)
{
	if (node->facts.server.state == SERVER_UP && node->logged && node->facts.filling != TRI_YES)
		party_of(node)->rows |= 1ull << writes++;
}

void rows_are_replaced(const struct node *node, const struct node *donor)
{
	struct party *party = party_of(node);
	party->rows = donor && donor != world.far ? party_of(donor)->rows : 0;
	party->drift = party->known = 0;
	party->is_outvoted = false;
	party->data_id++;
}

void attributes_are_lost(const struct node *node)
{
	str_set(&party_of(node)->published, nullptr);
}

/* --- As src/run/compare does it --- */

static void take(struct compare_results *newest, const char *text)
{
	struct compare_results other = {0};
	if (dispute_rules.newest_wins && results_parse(text, &other) && other.serial > newest->serial)
		results_clear(newest);
	if (!dispute_rules.newest_wins || !newest->reference)
		results_take_newer(newest, text);
	results_clear(&other);
}

static void store(const struct node *node, const struct compare_results *results)
{
	free(party_of(node)->stored);
	party_of(node)->stored = results->reference ? results_format(results) : nullptr;
}

/* Reads the newest results, and keeps a copy. */
static struct compare_results keep(const struct node *node)
{
	struct compare_results results = {0};
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (nodes_meet(node, other))
			take(&results, party_of(other)->published);
	uint64_t published = results.serial;
	take(&results, party_of(node)->stored);
	store(node, &results);
	if (results.serial != published && !dispute_rules.newest_wins)
		str_set(&party_of(node)->published, party_of(node)->stored);
	return results;
}

void results_are_fetched(const struct node *node)
{
	struct compare_results results = keep(node);
	results_clear(&results);
}

static void publish(const struct node *node, struct compare_results *results)
{
	results->serial = now() * 1000 > results->serial ? now() * 1000 : results->serial + 1;
	store(node, results);
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (other == node || (nodes_meet(node, other) && !dispute_rules.newest_wins))
			str_set(&party_of(other)->published, party_of(node)->stored);
}

static bool is_comparable(const struct node *node, const struct node *primary)
{
	return node->source == primary && node->facts.server.receiver == THREAD_RUNNING && !node->facts.server.applier_error &&
	       node->facts.filling != TRI_YES && nodes_meet(primary, node) && server_reached(primary, node);
}

/* Compares the next table of the pass on these replicas. */
static void table_compare(const struct node *primary, struct compare_results *results, const char *const *names, size_t count)
{
	static char schema[] = "shop", tables[TABLES][2] = {"a", "b"};
	struct compare_finding findings[NODES_MAX] = {0};
	uint64_t table = results->running.tables, found = 0;
	bool has_match = false;
	for (size_t i = 0; i < count; i++) {
		const struct node *node = &world.nodes[names[i][4] - '1'];
		uint64_t differing = (party_of(node)->rows ^ party_of(primary)->rows) & rows_of_table(table);
		findings[i].cause = UNCOMPARED_NO_ANSWER;
		if (!is_comparable(node, primary) || !results_node(results, names[i])->takes_part)
			continue;
		findings[i].outcome = differing ? COMPARE_ROWS_DIFFER : COMPARE_EQUAL;
		trace("  %s %s %s in table %s", node->name, differing ? "differs from" : "matches", primary->name, tables[table]);
		party_of(node)->known = (party_of(node)->known & ~rows_of_table(table)) | differing;
		party_of(node)->known_against = primary;
		has_match = has_match || !differing;
		found |= differing;
	}
	proved |= found;
	for (size_t i = 0; i < count; i++)
		if (has_match && findings[i].outcome == COMPARE_ROWS_DIFFER)
			parties[names[i][4] - '1'].is_outvoted = true;
	const struct compare_step step = {
	    .schema = schema, .table = tables[table], .table_ended = true, .findings = findings, .finding_count = count};
	(void)results_step_add(results, &step, names, now());
}

static void primary_compares(const struct node *primary, struct compare_results *results)
{
	const char *names[NODES_MAX];
	size_t count = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		if (node != primary && results_node(results, node->name))
			names[count++] = node->name;
	served |= party_of(primary)->rows;
	results_reference_set(results, primary->name, now());
	for (size_t i = 0; dispute_rules.trusts_any_primary && i < results->node_count; i++)
		results->nodes[i].unmatched_since = results->nodes[i].is_disputed = false;
	bool has_settled = world.now - world.opened_at > SETTLE;
	if (has_settled && !results->running.began_at)
		results_pass_begin(results, names, count, now());
	if (has_settled)
		table_compare(primary, results, names, count);
	if (results->running.tables == TABLES)
		results_pass_end(results, now());
	publish(primary, results);
}

static void replica_concludes(const struct node *node, const struct compare_results *results)
{
	_cleanup_strbuf_ struct strbuf candidates = {0};
	struct party *party = party_of(node);
	if (party->drift && !results_differs(results, node->name)) {
		trace("  %s is no longer barred", node->name);
		if (party->known & party->drift)
			violated("%s is no longer barred, and has matched no primary since", node->name);
		party->drift = 0;
	}
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (nodes_meet(node, other) && other->shown.role == ROLE_REPLICA && other->shown.diverged != TRI_YES && other->score > 0)
			strbuf_addf(&candidates, "%s ", other->name);
	const struct table_difference *difference = party->drift ? nullptr : drift_find(results, node->name, candidates.text);
	if (difference) {
		trace("  %s is barred for table %s", node->name, difference->table.table);
		party->drift = rows_of_table((uint64_t)(*difference->table.table - 'a'));
	}
}

/* The pace is much higher than the real one, so that faults meet every stage of a dispute. */
void comparison_is_tended(const struct node *node)
{
	struct party *party = party_of(node);
	bool is_open = node == world.opened && node->facts.server.writable == TRI_YES;
	if (is_open)
		party->drift = party->known = 0;
	bool is_new_primary = is_open && world.now - world.opened_at < SECOND;
	if ((world.now < party->routine_at && !is_new_primary) || !is_member(node) || node->worker.kind || node->facts.server.state != SERVER_UP)
		return;
	bool is_slow = !is_open && (node - world.nodes) % 2; /* so that a new primary often has an old copy */
	party->routine_at = world.now + below((is_slow ? 60 : 2) * SECOND);
	_cleanup_(results_clear) struct compare_results results = keep(node);
	for (const struct node *other = world.nodes; other < world.end; other++)
		if (nodes_meet(node, other))
			results_data_set(&results, other->name, party_of(other)->data_id);
	if (is_open)
		primary_compares(node, &results);
	else if (node->source && node->source->shown.role == ROLE_PRIMARY && str_equal(results.reference, node->source->name))
		replica_concludes(node, &results);
}

/* Once no more faults come, people take the primary's side, and ask for the rebuilds that wait for them, one at a time. */
static bool person_asks_for_rebuild(const struct node *node)
{
	const struct node *first = world.nodes;
	while (first < world.end && first->facts.divergence_noted != TRI_YES && first->facts.filling != TRI_YES)
		first++;
	return world.settled != NEVER && first == node;
}

void dispute_is_observed(const struct node *node, struct facts *facts)
{
	static char evidence[] = "its rows differ";
	_cleanup_(results_clear) struct compare_results results = {0};
	const struct party *party = party_of(node);
	results_take_newer(&results, party->stored);
	results_facts_set(&results, node->name, party->data_id, facts);
	facts->drift = party->drift ? evidence : nullptr;
	if (divergence_is_disputed(facts) && person_asks_for_rebuild(node))
		facts->fill_asked = TRI_YES;
}

/* --- The judge --- */

void judge_rebuild(const struct node *node, const struct node *primary, const struct facts *facts)
{
	uint64_t own = party_of(node)->rows & ~party_of(primary)->rows & proved;
	dispute_rules.rebuilt += own && facts->fill_asked != TRI_YES;
	if (facts->fill_asked == TRI_YES)
		return;
	if (own & served)
		violated("%s is rebuilt unasked, although it has rows that clients have read, and that %s lacks", node->name,
			 primary->name);
	if (own && !party_of(node)->is_outvoted)
		violated("%s is rebuilt unasked for rows that %s lacks, although no replica has matched that", node->name, primary->name);
}

bool switchover_goes_on(struct node *target, const struct node *primary)
{
	const struct party *party = party_of(target);
	bool is_chosen = chance(3), is_refused = switchover_is_refused(target, primary, is_chosen);
	bool is_planned = server_reached(target, primary) && primary->shown.role == ROLE_PRIMARY && nodes_meet(target, primary);
	bool differs = party->known && party->known_against == primary;
	dispute_rules.refused += differs && is_refused;
	dispute_rules.chosen += differs && is_chosen && !is_refused;
	if (differs && is_planned && !is_chosen && !is_refused)
		violated("a switchover goes to %s, which is known to differ from %s", target->name, primary->name);
	return !is_refused;
}
