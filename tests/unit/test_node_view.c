/* What `systole` takes a node for: by db-state's word, by whether a monitor runs, by the server's answer, and by what keeps it out. */
#include "cli/cib/bars.h"
#include "cli/metrics/metrics.h"
#include "cli/query/gather.h"
#include "cli/view/evidence.h"
#include "cli/view/judge.h"
#include "cli/view/outage.h"
#include "cli/view/safety.h"
#include "monitors.h"
#include "unit.h"

#define NOW 1800000000 /* 2027-01-15 08:00:00 UTC */
#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define META(name, value) "<meta_attributes>" PAIR(name, value) "</meta_attributes>"
#define OPERATIONS(text) "<operations>" text "</operations>"

static struct overview overview;
static struct database *database;
static struct node_view *primary, *replica;

static void word_set(struct node_view *node, const char *word)
{
	str_set(&node->word, word);
	node->state = node_state_parse(word);
}

static void role_give(struct node_view *node, enum role role)
{
	node->published =
	    (struct peer_facts){.name = str_dup(node->name), .role = role, .promised = 5, .epoch = role == ROLE_PRIMARY ? 5 : 0};
	node->receives = tri_of(role == ROLE_REPLICA);
	node->answer = (struct server_answer){.contact = CONTACT_ANSWERED,
					      .writable = tri_of(role == ROLE_PRIMARY),
					      .replicates = tri_of(role == ROLE_REPLICA),
					      .semi_sync = tri_of(role == ROLE_PRIMARY),
					      .acknowledgers = 2,
					      .acknowledgers_needed = 1};
	word_set(node, role_name(role));
}

/* Makes a healthy cluster of the primary n1, n2 and n3. `inside` is XML in the primitive, and `transient` has attributes of n3. */
static void cluster_make(const char *inside, const char *constraints, const char *transient)
{
	_cleanup_strbuf_ struct strbuf xml = {0};
	strbuf_addf(
	    &xml,
	    "<cib have-quorum='1'><configuration><crm_config>" PAIR(
		"stonith-enabled", "false") "</crm_config>"
					    "<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/>"
					    "<node id='3' uname='n3'><instance_attributes>" PAIR(
						"rack", "10") "</instance_attributes></node></nodes>"
							      "<resources><clone id='db-clone'>" META(
								  "notify", "true") "<primitive id='db' class='ocf' provider='systole' "
										    "type='mysql'>%s</primitive></clone></resources>"
										    "<constraints>%s</constraints></configuration><status>",
	    inside, constraints);
	for (int id = 1; id <= 3; id++)
		strbuf_addf(&xml,
			    "<node_state uname='n%d' in_ccm='1' crmd='1' join='member'><transient_attributes><instance_attributes>%s"
			    "</instance_attributes></transient_attributes></node_state>",
			    id, id == 3 ? transient : "");
	strbuf_add(&xml, "</status></cib>");
	overview_clear(&overview);
	assert_int_equal(overview_read(xml.text, &overview, nullptr), 0);
	database = overview.databases;
	database->durability = DURABILITY_ADAPTIVE;
	primary = &database->nodes[0];
	replica = &database->nodes[2];
	for (size_t i = 0; i < 3; i++)
		role_give(&database->nodes[i], i ? ROLE_REPLICA : ROLE_PRIMARY);
}

TEST(each_released_word_has_its_state)
{
	static const struct {
		const char *word;
		enum node_state state;
	} rows[] = {
	    {nullptr, NODE_NO_WORD},
	    {"starting", NODE_STARTING},
	    {"starting: a firewall", NODE_STARTING},
	    {"promoting: applies 12 transactions", NODE_PROMOTING},
	    {"witness", NODE_WITNESS},
	    {"primary", NODE_PRIMARY},
	    {"primary, alone", NODE_PRIMARY_ALONE},
	    {"primary, a client holds a lock", NODE_PRIMARY_LOCKED},
	    {"primary, its disk is slow", NODE_PRIMARY_DISK_SLOW},
	    {"primary, its disk does not answer", NODE_PRIMARY_DISK_FAILS},
	    {"primary, its disk is full", NODE_PRIMARY_DISK_FAILS},
	    {"primary, it ends no commit", NODE_PRIMARY_STALLED},
	    {"primary, of a later release", NODE_PRIMARY_UNKNOWN_FAULT},
	    {"replica", NODE_REPLICA},
	    {"leaf", NODE_NON_VOTING},
	    {"replica of the other site", NODE_FOLLOWS_SITE},
	    {"replica of the old primary", NODE_FOLLOWS_OLD_PRIMARY},
	    {"catching up", NODE_LAGGING},
	    {"a client holds a lock", NODE_LOCKED},
	    {"its disk is slow", NODE_DISK_SLOW},
	    {"its disk gives errors", NODE_DISK_FAILS},
	    {"it ends no commit", NODE_STALLED},
	    {"not connected", NODE_NOT_CONNECTED},
	    {"broken: replication stopped", NODE_BROKEN},
	    {"diverged", NODE_DIVERGED},
	    {"not filled", NODE_NOT_FILLED},
	    {"provisioning 40%", NODE_PROVISIONING},
	    {"replica of a later release", NODE_UNKNOWN_WORD},
	};
	cluster_make(MONITOR_OPERATIONS, "", "");
	for (size_t i = 0; i < countof(rows); i++) {
		word_set(replica, rows[i].word);
		if (replica->state != rows[i].state)
			fail_msg("%s is state %d", rows[i].word, replica->state);
	}
}

TEST(a_node_is_monitored_only_if_pacemaker_runs_a_monitor_for_its_role)
{
	static const struct {
		const char *inside;
		bool primary, replica;
	} rows[] = {
	    {MONITOR_OPERATIONS, true, true},
	    {OPERATIONS("<op name='monitor' interval='PT1S' role='Promoted'/><op name='monitor' interval='PT2S'/>"), true, true},
	    {MONITOR_OPERATIONS META("is-managed", "false"), true, true},
	    {MONITOR_OPERATIONS META("maintenance", "true"), false, false},
	    {"", false, false},
	    {OPERATIONS("<op name='monitor' interval='10s'/>"), false, true},
	    {OPERATIONS("<op name='monitor' interval='PT0S'/>"), false, false},
	    {OPERATIONS("<op name='monitor' interval='10' role='Master'/><op name='monitor' interval='0'/>"), true, false},
	    {OPERATIONS("<op name='monitor' interval='1min' role='Promoted'/><op name='monitor' interval='60s'/>"), false, false},
	    {OPERATIONS("<op name='monitor' interval='1s' role='Promoted' enabled='No'/><op name='monitor' interval='2s' role='Slave'/>"),
	     false, true},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		cluster_make(rows[i].inside, "", "");
		if (node_is_monitored(primary) != rows[i].primary || node_is_monitored(replica) != rows[i].replica)
			fail_msg("%s", rows[i].inside);
		evidence_weigh(database);
		assert_true(database_is_served(&overview, database));
		assert_int_equal(database_failures_tolerated(&overview, database), i < 2);
	}
}

/* Tells whether the state, the exit status or the metric says that the primary takes writes. They must agree. */
static bool primary_is_vouched_for(void)
{
	_cleanup_free_ char *metrics = metrics_text(&overview, nullptr);
	bool served = database_is_served(&overview, database);
	assert_int_equal(strstr(metrics, "systole_primary{cluster=\"systole@n1\",database=\"db\",node=\"n1\"} 1") != nullptr, served);
	assert_true(served || (!node_is_ok(primary) && !database_failures_tolerated(&overview, database)));
	return served;
}

static const struct server_answer faults[] = {
    {.contact = CONTACT_REFUSED},
    {.contact = CONTACT_TIMEOUT},
    {.contact = CONTACT_ANSWERED, .writable = TRI_NO},
    {.contact = CONTACT_ANSWERED, .writable = TRI_YES, .semi_sync = TRI_YES, .acknowledgers = 1, .acknowledgers_needed = 2},
    {.contact = CONTACT_ANSWERED, .writable = TRI_YES, .stuck_s = 15},
};

TEST(no_word_and_no_message_hides_a_fault_that_the_primary_shows)
{
	for (int monitored = 0; monitored < 2; monitored++)
		for (size_t i = 0; i < countof(faults); i++)
			for (enum reason trouble = REASON_NONE; trouble < REASON_COUNT; trouble++) {
				cluster_make(monitored ? MONITOR_OPERATIONS : "", "", "");
				primary->answer = faults[i];
				replica->answer.replicates = TRI_NO;
				primary->trouble_id = trouble;
				str_set(&primary->trouble, trouble ? "an old message" : nullptr);
				evidence_weigh(database);
				if (primary_is_vouched_for())
					fail_msg("fault %zu is hidden by %s", i, reason_id(trouble));
			}
}

TEST(without_an_answer_only_a_monitor_vouches)
{
	for (int monitored = 0; monitored < 2; monitored++)
		for (enum contact contact = CONTACT_NOT_TRIED; contact < CONTACT_ANSWERED; contact++) {
			cluster_make(monitored ? MONITOR_OPERATIONS : "", "", "");
			primary->answer = (struct server_answer){.contact = contact}; /* its replicas are connected */
			evidence_weigh(database);
			assert_int_equal(primary_is_vouched_for(), monitored);
		}
	/* A caller that has asked no server gets no "ok" either. */
	cluster_make("", "", "");
	assert_false(primary_is_vouched_for());
}

TEST(a_replica_that_does_not_replicate_is_not_ok_and_does_not_count)
{
	for (int monitored = 0; monitored < 2; monitored++)
		for (enum contact contact = CONTACT_REFUSED; contact <= CONTACT_ANSWERED; contact++) {
			cluster_make(monitored ? MONITOR_OPERATIONS : "", "", "");
			replica->answer.contact = contact;
			replica->answer.replicates = TRI_NO;
			evidence_weigh(database);
			_cleanup_free_ char *unfit = why_not_promotable(database, replica);
			assert_false(node_is_ok(replica) || node_receives(database, replica) || !unfit);
		}
}

TEST(no_answer_hides_that_an_unmonitored_replica_has_diverged)
{
	for (enum contact contact = CONTACT_TIMEOUT; contact <= CONTACT_ANSWERED; contact++) {
		cluster_make("", "", "");
		word_set(replica, "diverged");
		str_set(&replica->trouble, "diverged: errant transaction 0-3-1");
		replica->trouble_id = REASON_ERRANT_TRANSACTIONS;
		replica->answer = (struct server_answer){.contact = contact, .replicates = TRI_NO};
		evidence_weigh(database);
		_cleanup_free_ char *state = node_state(replica);
		assert_string_equal(state, "diverged");
		assert_int_equal(replica->trouble_id, REASON_ERRANT_TRANSACTIONS);
	}
}

TEST(an_old_stall_does_not_hide_that_the_primary_is_read_only)
{
	cluster_make(MONITOR_OPERATIONS, "", "");
	str_set(&primary->stall, "connections fail");
	primary->answer.writable = TRI_NO;
	evidence_weigh(database);
	_cleanup_free_ char *outage = why_not_serving(&overview, database);
	assert_string_equal(outage, "the primary is read-only");
}

TEST(an_old_outage_ends_when_the_unmonitored_server_works)
{
	cluster_make("", "", "");
	str_set(&primary->trouble, "commits are blocked");
	primary->trouble_id = REASON_COMMITS_WAIT;
	evidence_weigh(database);
	assert_true(primary_is_vouched_for() && node_is_ok(primary));
}

#define LOCATION(attributes) "<rsc_location id='it' " attributes "/>"
#define RULE(attributes, parts) \
	"<rsc_location id='it' rsc='db-clone'><rule score='-INFINITY' " attributes ">" parts "</rule></rsc_location>"
#define IF(name, operation, value) "<expression attribute='" name "' operation='" operation "' value='" value "'/>"
#define ON_MONDAYS "<date_expression operation='date_spec'><date_spec weekdays='1'/></date_expression>"

static void assert_bar(const char *wanted, const char *of)
{
	bars_read(&overview, database, NOW, true);
	const char *found = replica->bar_count ? replica->bars[0].text : "no bar";
	if (!strstr(found, wanted ? wanted : "no bar"))
		fail_msg("%s: %s", of, found);
}

TEST(a_constraint_is_named_if_it_holds_for_the_node_now)
{
	static const struct {
		const char *constraint, *running, *stopped;
	} rows[] = {
	    {LOCATION("rsc='db' node='n3' score='-1000000'"), "bans it", "bans it"},
	    {LOCATION("rsc='db-clone' node='n2' score='-INFINITY'"), nullptr, nullptr},
	    {LOCATION("rsc='vip' node='n3' score='-INFINITY'"), nullptr, nullptr},
	    {LOCATION("rsc='db-clone' node='n3' score='INFINITY'"), nullptr, nullptr},
	    {LOCATION("rsc='db-clone' node='n3' score='-50'"), nullptr, "may keep"},
	    {LOCATION("rsc='db-clone' node='n3' score='-INFINITY' role='Master'"), "its promotion", "its promotion"},
	    {LOCATION("rsc-pattern='^db' node='n3' score='-INFINITY'"), "bans it", "bans it"},
	    {LOCATION("rsc-pattern='!^db' node='n3' score='-INFINITY'"), nullptr, nullptr},
	    {"<rsc_location id='systole-restart-db' rsc='db-clone' node='n3' score='-INFINITY'/>", nullptr, nullptr},
	    {RULE("", IF("rack", "gt", "9")), "bans it", "bans it"},
	    {RULE("", IF("rack", "lte", "9")), nullptr, nullptr},
	    {RULE("", IF("zone", "ne", "a")), "bans it", "bans it"},
	    {RULE("", IF("ping", "eq", "0") IF("#uname", "eq", "n2")), nullptr, nullptr},
	    {RULE("boolean-op='or'", "<expression attribute='ping' operation='not_defined'/>" IF("ping", "lte", "0")), "bans it",
	     "bans it"},
	    {RULE("", "<rule boolean-op='or'>" IF("#uname", "eq", "N3") "</rule>"), "bans it", "bans it"},
	    {RULE("", "<date_expression operation='lt' end='2027-01-15 09:00:01 +01:00'/>"), "until 2027", "until 2027"},
	    {RULE("", "<date_expression operation='lt' end='2027-01-15 08:59:59 +01:00'/>"), nullptr, nullptr},
	    {RULE("", "<date_expression operation='gt' start='2028-01-01'/>"), nullptr, nullptr},
	    {RULE("", ON_MONDAYS), nullptr, "may keep"},
	};
	for (size_t i = 0; i < countof(rows); i++)
		for (int stopped = 0; stopped < 2; stopped++) {
			cluster_make(MONITOR_OPERATIONS, rows[i].constraint, PAIR("ping", "0"));
			replica->stopped = stopped;
			assert_bar(stopped ? rows[i].stopped : rows[i].running, rows[i].constraint);
		}
}

TEST(failures_are_named_when_they_reach_the_threshold)
{
	static const char *const rows[][3] = {
	    {"", PAIR("fail-count-db#monitor_2000", "7"), nullptr},
	    {"", PAIR("fail-count-db#start_0", "INFINITY"), "after a failed action"},
	    {"", PAIR("fail-count-db2#start_0", "INFINITY"), nullptr},
	    {META("migration-threshold", "0"), PAIR("fail-count-db#start_0", "INFINITY"), nullptr},
	    {META("migration-threshold", "3"), PAIR("fail-count-db#monitor_2000", "2"), nullptr},
	    {META("migration-threshold", "3"), PAIR("fail-count-db#monitor_2000", "2") PAIR("fail-count-db#start_0", "1"),
	     "fail count is 3"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		cluster_make(rows[i][0], "", rows[i][1]);
		assert_bar(rows[i][2], rows[i][1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_released_word_has_its_state),
	    cmocka_unit_test(a_node_is_monitored_only_if_pacemaker_runs_a_monitor_for_its_role),
	    cmocka_unit_test(no_word_and_no_message_hides_a_fault_that_the_primary_shows),
	    cmocka_unit_test(without_an_answer_only_a_monitor_vouches),
	    cmocka_unit_test(a_replica_that_does_not_replicate_is_not_ok_and_does_not_count),
	    cmocka_unit_test(no_answer_hides_that_an_unmonitored_replica_has_diverged),
	    cmocka_unit_test(an_old_stall_does_not_hide_that_the_primary_is_read_only),
	    cmocka_unit_test(an_old_outage_ends_when_the_unmonitored_server_works),
	    cmocka_unit_test(a_constraint_is_named_if_it_holds_for_the_node_now),
	    cmocka_unit_test(failures_are_named_when_they_reach_the_threshold),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
