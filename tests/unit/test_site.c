/* Two sites: the terms of their epochs, what `systole` says of a standby, and what `systole site` parses. */
#include "cli/nodes/node_list.h"
#include "cli/query/gather.h"
#include "cli/site/describe.h"
#include "cli/site/link.h"
#include "cli/view/judge.h"
#include "cli/view/safety.h"
#include "cli/view/site.h"
#include "cli/view/summary.h"
#include "core/config/options.h"
#include "core/facts/verdict.h"
#include "core/replica/decide_site.h"
#include "monitors.h"
#include "unit.h"

#define TERM ((uint64_t)SITE_TERM_EPOCHS)

static struct facts facts_at(uint64_t own_epoch, uint64_t data_epoch, uint64_t site_epoch)
{
	struct facts facts = {.promised = own_epoch > data_epoch ? own_epoch : data_epoch, /* as observe() has it */
			      .record.epoch = own_epoch,
			      .server = {.data_epoch = data_epoch, .data_epoch_known = TRI_YES, .identity.database = 7},
			      .site = {.name = (char *)SITE_NAME,
				       .asked = TRI_YES,
				       .data_epoch = site_epoch,
				       .data_epoch_known = TRI_YES,
				       .data_identity.database = 7}};
	facts.site.address = (char *)"far";
	facts.server.has_source = TRI_YES;
	facts.server.source_host = (char *)(data_epoch > own_epoch ? "far" : "node1");
	return facts;
}

TEST(only_the_first_election_after_a_change_of_sites_begins_a_term)
{
	struct facts standby = facts_at(0, 5, 0), active = facts_at(5, 5, 0), back = facts_at(9, TERM + 3, 0);
	assert_int_equal(site_epoch_before(&standby, 5), TERM);
	assert_int_equal(site_epoch_before(&active, 5), 5);
	assert_int_equal(site_epoch_before(&back, TERM + 3), 2 * TERM);
	standby.promised = TERM + 1; /* that election has failed */
	assert_int_equal(site_epoch_before(&standby, TERM + 1), TERM + 1);
	active.record.epoch = 4; /* the primary has died between its marker and its record */
	assert_int_equal(site_epoch_before(&active, 5), 5);
	back.server.source_host = (char *)"node1"; /* its former primary, which follows the other site already */
	assert_int_equal(site_epoch_before(&back, TERM + 3), 2 * TERM);
	back.server.source_host = (char *)"far";
	back.site.name = (char *)OLD_PRIMARY_NAME;
	assert_int_equal(site_epoch_before(&back, TERM + 3), TERM + 3);
}

TEST(of_two_sites_only_the_one_that_was_taken_over_yields_however_many_elections_it_has_held)
{
	for (uint64_t elections = 0; elections < TERM / 2; elections = elections * 3 + 1) {
		struct facts standby = facts_at(0, 5, 0);
		uint64_t new_epoch = site_epoch_before(&standby, 5) + 1, old_epoch = 5 + elections;
		struct facts old = facts_at(old_epoch, old_epoch, new_epoch), new = facts_at(new_epoch, new_epoch, old_epoch);
		assert_true(site_has_taken_over(&old));
		assert_false(site_has_taken_over(&new));
	}
}

TEST(no_ticket_is_revoked_on_a_guess_or_for_another_database_or_at_a_standby)
{
	struct facts cases[9];
	for (size_t i = 0; i < countof(cases); i++)
		cases[i] = facts_at(5, 5, TERM + 1);
	cases[0].site.asked = TRI_NO;
	cases[1].site.data_epoch_known = TRI_UNKNOWN;
	cases[2].server.data_epoch_known = TRI_UNKNOWN;
	cases[3].site.data_identity.database = 8;
	cases[4].server.data_epoch = TERM + 1;
	cases[5].server.data_epoch = 0;
	cases[6].filling = TRI_YES;
	cases[7].site.data_epoch = 28; /* a released agent has counted on within the term */
	cases[8].promised = 2 * TERM + 1;
	for (size_t i = 0; i < countof(cases); i++)
		if (site_has_taken_over(&cases[i]))
			fail_msg("case %zu", i);
}

TEST(a_site_confirms_that_it_is_the_standby_only_if_it_knows_and_has_nothing_of_its_own)
{
	_cleanup_gtid_ struct gtid_set *less = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-1-9"),
				       *more = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-1-12");
	const struct config config = {.instance = {.clone_max = 3, .clustered = true}};
	struct {
		struct facts facts;
		struct peer_facts peer, own, other;
	} cases[15] = {0};
	for (size_t i = 0; i < countof(cases); i++) {
		cases[i].facts = (struct facts){
		    .promised = TERM + 1, .record.epoch = 5, .peers_known = TRI_YES, .peers = &cases[i].peer, .peer_count = 1};
		cases[i].peer = (struct peer_facts){.role = ROLE_REPLICA, .data = TRI_YES};
		cases[i].own = cases[i].other = facts_at(0, 0, TERM + 1).site;
		cases[i].own.position = cases[i].other.position = less;
	}
	cases[0].other.position = more;
	cases[1].facts.record.epoch = 0; /* it was never active; the cases below must not confirm */
	cases[2].facts.record.epoch = TERM + 1;
	cases[3].peer.record.epoch = 2 * TERM + 1;
	cases[4].peer.promised = 2 * TERM + 1;
	cases[5].facts.promised = 2 * TERM + 1;
	cases[6].own.position = more;
	cases[7].other.position = nullptr;
	cases[8].other.data_identity.database = 8;
	cases[9].own.data_epoch = TERM + 2;
	cases[10].peer.data = TRI_NO;
	cases[11].peer.amnesia = AMNESIA_DATA;
	cases[12].facts.peers_known = TRI_UNKNOWN;
	cases[13].peer.report_epoch = 2 * TERM + 1;
	cases[14].facts.server = (struct server_facts){.has_source = TRI_YES, .executed = less, .received = more};
	for (size_t i = 0; i < countof(cases); i++)
		if (site_is_standby_of(&config, &cases[i].facts, &cases[i].own, &cases[i].other) != (i < 2))
			fail_msg("case %zu", i);
}

TEST(the_offset_keeps_server_ids_apart_and_in_their_range)
{
	struct user_options none = {0};
	struct config config = {.instance.node_id = 2, .server_id_offset = 1000};
	assert_int_equal(server_id_choose(&config, &none), 1002);
	config.instance.node_id = UINT32_MAX - 1;
	assert_int_equal(server_id_choose(&config, &none), 999);
}

#define GRANTED "<ticket_state id='t' granted='true'/>"
#define TICKET "<rsc_ticket rsc='db-clone' ticket='t'/>"

/* Returns a site of three nodes with these values of db-state, whose last own primary had epoch 5. */
static struct overview site_of(const char *constraint, const char *ticket, const char *first, const char *others)
{
	_cleanup_strbuf_ struct strbuf cib = {0};
	struct overview overview;
	strbuf_addf(
	    &cib,
	    "<cib have-quorum='1'><configuration><crm_config><nvpair name='systole-db' value='5.1:majority:3:n1'/></crm_config><nodes>"
	    "<node uname='n1'/><node uname='n2'/><node uname='n3'/></nodes><resources><clone id='db-clone'><primitive id='db' "
	    "class='ocf' provider='systole' type='mysql'><instance_attributes><nvpair name='other_site' value='far'/>"
	    "</instance_attributes>" MONITOR_OPERATIONS
	    "</primitive><meta_attributes><nvpair name='notify' value='true'/></meta_attributes></clone>"
	    "</resources><constraints>%s</constraints></configuration><status><tickets>%s</"
	    "tickets>",
	    constraint, ticket);
	for (int node = 1; node <= 3; node++)
		strbuf_addf(&cib,
			    "<node_state uname='n%d' in_ccm='true' crmd='online' join='member'><transient_attributes><instance_attributes>"
			    "<nvpair name='db-state' value='%s'/></instance_attributes></transient_attributes></node_state>",
			    node, node == 1 ? first : others);
	strbuf_add(&cib, "</status></cib>");
	assert_int_equal(overview_read(cib.text, &overview, nullptr), 0);
	overview_states_parse(&overview);
	for (size_t i = 0; i < 3; i++) {
		overview.databases->nodes[i].published.role = ROLE_REPLICA;
		overview.databases->nodes[i].published.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, i ? "0-1-17" : "0-1-12");
	}
	return overview;
}

static void assert_says(const struct overview *overview, const char *role, const char *words)
{
	_cleanup_free_ char *summary = database_summary(overview, overview->databases, 0);
	assert_string_equal(site_role(overview->databases), role);
	if (!strstr(summary, words))
		fail_msg("%s", summary);
}

TEST(a_standby_site_could_take_over_while_enough_nodes_replicate_and_has_the_lag_of_its_best_node)
{
	_cleanup_(overview_clear) struct overview well = site_of(TICKET, "", "not connected", STATE_SECOND),
						  few = site_of(TICKET, "", STATE_SECOND, "not connected"),
						  by_constraint = site_of("", "", STATE_SECOND, STATE_SECOND);
	assert_says(&well, "standby", "db: standby site of far, degraded. It could take over. Its lag is not known now.");
	well.databases->site.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-1-20");
	assert_says(&well, "standby", "It could take over: its best node is 3 transactions behind.");
	assert_says(&few, "standby", "not healthy: only 1 of the 2 nodes");
	assert_says(&by_constraint, "standby", ", healthy");
	well.outdated = true;
	_cleanup_free_ char *why = why_not_standby_healthy(&well, well.databases);
	assert_string_equal(why, "it has no quorum");
}

/* Sets the other site's position, which the nodes n2 and n3 have reached, and that of n1. */
static void positions_set(struct database *database, const char *first)
{
	database->site.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-1-9700");
	for (size_t i = 0; i < database->count; i++) {
		gtid_set_free(database->nodes[i].published.position);
		database->nodes[i].published.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, i ? "0-1-9700" : first);
	}
}

TEST(a_standby_site_is_healthy_and_in_sync_only_if_all_its_nodes_are)
{
	_cleanup_(overview_clear) struct overview well = site_of(TICKET, "", STATE_SECOND, STATE_SECOND),
						  stopped = site_of(TICKET, "", STATE_SECOND, STATE_SECOND),
						  behind = site_of(TICKET, "", STATE_SECOND, STATE_SECOND);
	positions_set(well.databases, "0-1-9700");
	assert_says(&well, "standby", "db: standby site of far, healthy and in sync.");
	positions_set(stopped.databases, "0-1-41");
	stopped.databases->nodes[0].receives = TRI_NO;
	assert_says(&stopped, "standby",
		    "db: standby site of far, degraded. It could take over: its best node is in sync.\n"
		    "n1 is not known to replicate from the other site, and is 9659 transactions behind.");
	positions_set(behind.databases, "0-1-41");
	assert_says(&behind, "standby", "db: standby site of far, healthy. Its nodes are 0 to 9659 transactions behind.");
	behind.databases->nodes[0].delayed = true;
	assert_says(&behind, "standby", "healthy and in sync.");
}

TEST(a_diverged_standby_node_may_not_be_promoted_whatever_its_last_message_is_about)
{
	_cleanup_(overview_clear) struct overview by_word = site_of(TICKET, "", STATE_DIVERGED, STATE_SECOND),
						  by_attribute = site_of(TICKET, "", STATE_SECOND, STATE_SECOND);
	by_word.databases->nodes[0].trouble_id = REASON_SITE_UNREACHABLE;
	by_attribute.databases->nodes[0].published.diverged = TRI_YES;
	_cleanup_free_ char *word = why_not_promotable(by_word.databases, &by_word.databases->nodes[0]),
			    *attribute = why_not_promotable(by_attribute.databases, &by_attribute.databases->nodes[0]);
	assert_string_equal(word ? word : "it may be promoted", "it has diverged");
	assert_string_equal(attribute ? attribute : "it may be promoted", "it has diverged");
}

TEST(a_diverged_standby_node_may_not_be_promoted)
{
	_cleanup_(overview_clear) struct overview site = site_of(TICKET, "", STATE_DIVERGED, STATE_SECOND);
	site.databases->nodes[0].trouble_id = REASON_ERRANT_TRANSACTIONS;
	_cleanup_free_ char *why = why_not_promotable(site.databases, &site.databases->nodes[0]);
	assert_string_equal(why, "it has diverged");
	assert_null(why_not_promotable(site.databases, &site.databases->nodes[1]));
}

TEST(a_site_that_should_have_a_primary_is_never_taken_for_a_standby)
{
	_cleanup_(overview_clear) struct overview
	    granted = site_of(TICKET, GRANTED, STATE_SECOND, STATE_SECOND),
	    lost = site_of(TICKET, "", "replica", "replica"), failing = site_of("", "", "not connected", "not connected"),
	    booth = site_of("<rsc_ticket ticket='t'><resource_set><resource_ref id='db-clone'/></resource_set></rsc_ticket>",
			    "<ticket_state id='t' granted='false' owner='0' expires='1'/>", "replica", "replica");
	assert_says(&granted, "active", "no primary, so nobody can write");
	assert_says(&lost, "inactive", "systole site --switchover --ssh");
	assert_says(&failing, "inactive", "no primary, so nobody can write");
	assert_says(&booth, "inactive", "booth grant t");
}

/* Returns a site whose nodes all have this position, and have diverged from the other site if `diverged`. */
static struct overview site_at(const char *state, const char *position, bool diverged)
{
	struct overview overview = site_of(TICKET, "", state, state);
	for (struct node_view *node = overview.databases->nodes; node < overview.databases->nodes + 3; node++) {
		gtid_set_free(node->published.position);
		node->published.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, position);
		node->published.diverged = tri_of(diverged);
		node->trouble_id = diverged ? REASON_ERRANT_TRANSACTIONS : node->trouble_id;
	}
	return overview;
}

/* The sites have forked after 0-1-10. Production has written 40 transactions since, and the site that took over 2. */
#define PRODUCTION "0-1-50"
#define REHEARSAL "0-1-10,0-1001-12"

TEST(the_branches_of_a_fork_are_counted_from_the_last_transaction_of_both)
{
	static const struct {
		const char *a, *b;
		uint64_t count;
	} rows[] = {{PRODUCTION, REHEARSAL, 40},
		    {REHEARSAL, PRODUCTION, 2},
		    {PRODUCTION, "0-1-10,0-1001-900", 40},
		    {"0-1-7,0-2-30,0-3-50", "0-1-7,0-2-10,0-1001-50", 40},
		    {"0-1-50,1-1-8", "0-1-10,0-1001-12,1-1-9", 40},
		    {"0-2-50", "0-1-10", 50},
		    {PRODUCTION, "0-1-10", 40},
		    {"0-1-10", PRODUCTION, 0}};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_gtid_ struct gtid_set *a = gtid_set_parse(GTID_FLAVOUR_MARIADB, rows[i].a),
					       *b = gtid_set_parse(GTID_FLAVOUR_MARIADB, rows[i].b);
		assert_int_equal(gtid_set_branch_count(a, b), rows[i].count);
		assert_int_equal(gtid_set_branch_count(a, nullptr), UINT64_MAX);
	}
}

TEST(a_site_that_was_taken_over_says_how_many_transactions_only_it_has_and_how_to_keep_them)
{
	for (int compared = 0; compared <= 1; compared++) {
		_cleanup_(overview_clear) struct overview site = site_at(compared ? STATE_DIVERGED : "replica", PRODUCTION, compared);
		site.databases->site.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, REHEARSAL);
		site.databases->site.epoch = TERM + 1;
		assert_says(
		    &site, compared ? "standby" : "inactive",
		    "This site has 40 transactions that the other site lacks. The other site has 2 transactions that this site lacks.\n"
		    "If the takeover was a mistake, keep this site's transactions, and make it active again:\n"
		    "    systole site --take-back --ssh");
	}
}

TEST(a_node_that_has_followed_the_other_site_is_no_part_of_a_diverged_sites_history)
{
	_cleanup_(overview_clear) struct overview site = site_at(STATE_DIVERGED, PRODUCTION, true);
	struct peer_facts *follower = &site.databases->nodes[2].published;
	gtid_set_free(follower->position);
	follower->position = gtid_set_parse(GTID_FLAVOUR_MARIADB, REHEARSAL);
	follower->diverged = TRI_NO;
	_cleanup_gtid_ struct gtid_set *of_site = site_position(site.databases), *of_nodes = nodes_position(site.databases);
	assert_int_equal(gtid_set_compare(of_site, follower->position), GTID_DIVERGED);
	assert_int_equal(gtid_set_compare(of_nodes, follower->position), GTID_DIVERGED);
}

TEST(a_site_that_lacks_writes_of_the_other_says_how_many_and_does_not_offer_to_become_active)
{
	static const char *const states[] = {"replica", "not connected"};
	for (size_t i = 0; i < countof(states); i++) {
		_cleanup_(overview_clear) struct overview site = site_at(states[i], REHEARSAL, false);
		site.databases->site.error = str_dup("no route to host");
		site.databases->site.held = gtid_set_parse(GTID_FLAVOUR_MARIADB, PRODUCTION);
		_cleanup_free_ char *summary = database_summary(&site, site.databases, 0);
		assert_non_null(strstr(summary, "The other site has 40 transactions that this site lacks."));
		assert_null(strstr(summary, "--switchover"));
		assert_null(strstr(summary, "--take-over"));
	}
}

TEST(the_position_of_a_site_has_what_most_of_its_nodes_keep_and_not_one_nodes_errant_transactions)
{
	_cleanup_(overview_clear) struct overview site = site_at(STATE_DIVERGED, PRODUCTION, true);
	for (size_t sound = 0; sound <= 2; sound++) {
		_cleanup_gtid_ struct gtid_set *position = site_position(site.databases);
		assert_int_equal(gtid_set_sequence(position, 0), sound < 2 ? 50 : 12);
		struct peer_facts *node = &site.databases->nodes[2 - sound].published;
		gtid_set_free(node->position);
		node->position = gtid_set_parse(GTID_FLAVOUR_MARIADB, REHEARSAL);
		node->diverged = TRI_NO;
	}
}

TEST(a_site_is_not_taken_back_while_a_voter_has_the_history_of_the_other_site)
{
	_cleanup_(overview_clear) struct overview site = site_at(STATE_DIVERGED, PRODUCTION, true);
	_cleanup_gtid_ struct gtid_set *other = gtid_set_parse(GTID_FLAVOUR_MARIADB, REHEARSAL);
	struct node_view *third = &site.databases->nodes[2];
	assert_null(why_not_own_history(site.databases, other));
	static const char *const positions[] = {REHEARSAL, "0-1-9", "", nullptr};
	for (size_t i = 0; i < countof(positions); i++) {
		gtid_set_free(third->published.position);
		third->published.position = gtid_set_parse(GTID_FLAVOUR_MARIADB, positions[i]);
		_cleanup_free_ char *why = why_not_own_history(site.databases, other);
		assert_non_null(strstr(why ? why : "", "pcs node standby n3"));
	}
	third->standby = true;
	assert_null(why_not_own_history(site.databases, other));
}

TEST(a_site_is_not_taken_back_if_too_few_nodes_with_its_own_history_are_left_for_an_election)
{
	_cleanup_(overview_clear) struct overview site = site_at(STATE_DIVERGED, PRODUCTION, true);
	_cleanup_gtid_ struct gtid_set *other = gtid_set_parse(GTID_FLAVOUR_MARIADB, REHEARSAL);
	struct node_view *nodes = site.databases->nodes;
	for (size_t i = 1; i < 3; i++) {
		gtid_set_free(nodes[i].published.position);
		nodes[i].published.position = gtid_set_copy(other);
	}
	for (int in_standby = 0; in_standby <= 1; in_standby++) {
		nodes[1].standby = nodes[2].standby = in_standby;
		_cleanup_free_ char *why = why_not_own_history(site.databases, other);
		assert_non_null(strstr(why ? why : "", "too few for an election"));
	}
	nodes[2].standby = false;
	nodes[2].witness = true;
	nodes[2].published.role = ROLE_WITNESS;
	assert_null(why_not_own_history(site.databases, other));
}

TEST(after_the_promise_of_a_take_back_it_is_the_other_site_that_yields)
{
	struct facts production = facts_at(5, 5, TERM + 3);
	assert_true(site_has_taken_over(&production));
	production.promised = site_term_to_take_back(5, TERM + 3);
	assert_false(site_has_taken_over(&production));
	struct facts other = facts_at(TERM + 3, TERM + 3, site_epoch_before(&production, production.promised) + 1);
	assert_true(site_has_taken_over(&other));
}

TEST(an_address_is_taken_as_people_type_it_or_refused)
{
	static const char *const good[][2] = {{"10.1.0.51", "10.1.0.51"},
					      {" 10.1.0.51/24\n", "10.1.0.51"},
					      {"fd00::51/64", "[fd00::51]"},
					      {"reads.example.com", "reads.example.com"}};
	static const char *const bad[] = {"",	 "10.1.0", "10.1.0.256", "10.1.0.51/", "10.1.0.51/33", "10.1.0.51:3306",
					  "a b", "a/24",   "a'b",	 "-x"};
	struct job job = {0};
	for (size_t i = 0; i < countof(good); i++) {
		_cleanup_(site_address_clear) struct site_address address = {0};
		assert_int_equal(site_address_parse(&job, "--address", good[i][0], &address), 0);
		_cleanup_free_ char *text = site_address_format(address.host, 3306);
		assert_string_equal(text, good[i][1]);
	}
	for (size_t i = 0; i < countof(bad); i++)
		if (site_address_parse(&job, "--address", bad[i], &(struct site_address){0}) == 0)
			fail_msg("'%s' was taken", bad[i]);
}

TEST(random_text_gives_no_address_that_needs_quoting_and_no_description_with_control_characters)
{
	static const char *const pieces[] = {"primary=", "\n",	 "10.", "1", ".", "/",	":",	"'",
					     "<",	 "\033", " ",	"a", "=", "\r", "\xff", "fd00::"};
	unsigned int seed = 71, taken = 0;
	for (int round = 0; round < 20000; round++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		for (int n = 1 + rand_r(&seed) % 7; n; n--)
			strbuf_add(&text, pieces[(size_t)rand_r(&seed) % countof(pieces)]);
		_cleanup_(site_description_clear) struct site_description site = site_description_parse(text.text);
		_cleanup_(site_address_clear) struct site_address address = {0};
		assert_true(!site.primary || !strpbrk(site.primary, "\033\r\n\xff"));
		if (site_address_parse(&(struct job){0}, "--address", text.text, &address))
			continue;
		assert_null(strpbrk(address.host, "'<\033 =\r\n\xff/"));
		taken++;
	}
	assert_true(taken > 100);
}

TEST(a_grant_holds_for_one_term_and_a_new_grant_for_any)
{
	assert_true(site_grant_is_void(site_grant_parse("5:1700", "1700"), 2 * TERM + 1));
	assert_true(site_grant_is_void(5, TERM + 2)); /* the returning node is the candidate */
	assert_false(site_grant_is_void(TERM + 1, TERM + 9));
	assert_false(site_grant_is_void(site_grant_parse("5:1700", "1800"), 2 * TERM + 1));
	assert_false(site_grant_is_void(site_grant_parse("5:1700", "170"), 2 * TERM + 1)); /* the clock was set back */
	assert_false(site_grant_is_void(site_grant_parse(nullptr, "1700"), TERM + 1));
	assert_int_equal(site_grant_parse("5:", nullptr), 0);
	assert_int_equal(site_grant_parse("5", ""), 0);
}

TEST(the_other_sites_list_loses_only_the_node_that_has_left)
{
	/* The stored list, the present nodes, the names of the node that has left, and the new list. */
	static const char *const rows[][4] = {
	    {"node1 node2 node3", "node1 node2 node4", "node3 node3 ", "node1 node2 node4"},
	    {"192.0.2.1 node1 node3 10.0.1.3", "node1 node4 10.0.1.4", "node3 10.0.0.3 10.0.1.3", "192.0.2.1 node1 node4 10.0.1.4"},
	    {"node1 node3 10.0.1.3", "node1 node4 10.0.1.3", "node3 10.0.1.3", "node1 10.0.1.3 node4"},
	    {"node1 \"/><x", "node1 node4", nullptr, "node1 node4"},
	    {nullptr, "node1", nullptr, "node1"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *list = node_list_merge(rows[i][0], rows[i][1], rows[i][2]);
		assert_string_equal(list, rows[i][3]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_the_first_election_after_a_change_of_sites_begins_a_term),
	    cmocka_unit_test(of_two_sites_only_the_one_that_was_taken_over_yields_however_many_elections_it_has_held),
	    cmocka_unit_test(no_ticket_is_revoked_on_a_guess_or_for_another_database_or_at_a_standby),
	    cmocka_unit_test(a_site_confirms_that_it_is_the_standby_only_if_it_knows_and_has_nothing_of_its_own),
	    cmocka_unit_test(the_offset_keeps_server_ids_apart_and_in_their_range),
	    cmocka_unit_test(a_standby_site_could_take_over_while_enough_nodes_replicate_and_has_the_lag_of_its_best_node),
	    cmocka_unit_test(a_standby_site_is_healthy_and_in_sync_only_if_all_its_nodes_are),
	    cmocka_unit_test(a_diverged_standby_node_may_not_be_promoted_whatever_its_last_message_is_about),
	    cmocka_unit_test(a_diverged_standby_node_may_not_be_promoted),
	    cmocka_unit_test(a_site_that_should_have_a_primary_is_never_taken_for_a_standby),
	    cmocka_unit_test(the_branches_of_a_fork_are_counted_from_the_last_transaction_of_both),
	    cmocka_unit_test(a_site_that_was_taken_over_says_how_many_transactions_only_it_has_and_how_to_keep_them),
	    cmocka_unit_test(a_node_that_has_followed_the_other_site_is_no_part_of_a_diverged_sites_history),
	    cmocka_unit_test(a_site_that_lacks_writes_of_the_other_says_how_many_and_does_not_offer_to_become_active),
	    cmocka_unit_test(the_position_of_a_site_has_what_most_of_its_nodes_keep_and_not_one_nodes_errant_transactions),
	    cmocka_unit_test(a_site_is_not_taken_back_while_a_voter_has_the_history_of_the_other_site),
	    cmocka_unit_test(a_site_is_not_taken_back_if_too_few_nodes_with_its_own_history_are_left_for_an_election),
	    cmocka_unit_test(after_the_promise_of_a_take_back_it_is_the_other_site_that_yields),
	    cmocka_unit_test(an_address_is_taken_as_people_type_it_or_refused),
	    cmocka_unit_test(random_text_gives_no_address_that_needs_quoting_and_no_description_with_control_characters),
	    cmocka_unit_test(a_grant_holds_for_one_term_and_a_new_grant_for_any),
	    cmocka_unit_test(the_other_sites_list_loses_only_the_node_that_has_left),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
