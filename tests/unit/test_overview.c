/* What `systole` makes of Pacemaker's CIB, in parts of it as 2.1.5 and 3.0 write them, and of what the nodes say. */
#include <stdio.h>

#include "cli/commands/backup_source.h"
#include "cli/job/wait.h"
#include "cli/metrics/metrics.h"
#include "cli/query/gather.h"
#include "cli/term/fold.h"
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/outage.h"
#include "cli/view/overview.h"
#include "cli/view/safety.h"
#include "cli/view/summary.h"
#include "core/facts/facts.h"
#include "monitors.h"
#include "unit.h"

#define NOW 1800000000

#define MEMBER(node, attributes, actions)                                                                                  \
	"<node_state uname='" node "' in_ccm='1799000000' crmd='1799000000' join='member'><transient_attributes>"          \
	"<instance_attributes>" attributes "</instance_attributes></transient_attributes><lrm><lrm_resources>"             \
	"<lrm_resource id='db'>" actions "</lrm_resource><lrm_resource id='db-report'><lrm_rsc_op operation='start' "      \
	"rc-code='1' exit-reason='of another database' last-rc-change='1799999999'/></lrm_resource></lrm_resources></lrm>" \
	"</node_state>"
#define IS(name, value) "<nvpair name='" name "' value='" value "'/>"
#define DID(operation, code, at) "<lrm_rsc_op operation='" operation "' rc-code='" code "' last-rc-change='" at "'/>"
#define FAILED(operation, why, at) "<lrm_rsc_op operation='" operation "' rc-code='1' exit-reason='" why "' last-rc-change='" at "'/>"

#define PRIMITIVE                                                                                                               \
	"<primitive id='db' class='ocf' provider='systole' type='mysql'><instance_attributes>" IS("port", "3307")               \
	    IS("config", "/etc/a b.cnf") IS("credentials", "/etc/s/c") "</instance_attributes><instance_attributes><rule/>" IS( \
		"port", "1") "</instance_attributes>" MONITOR_OPERATIONS "</primitive>"

static char *cib(const char *clone, const char *more, const char *states)
{
	return str_printf(
	    "<cib have-quorum='1'><configuration><crm_config><cluster_property_set>%s</cluster_property_set></crm_config><nodes>"
	    "<node uname='db1'/><node uname='db2'/><node uname='db3'/><node uname='far' type='remote'/></nodes><resources>"
	    "<primitive id='fence' class='stonith' type='fence_ipmilan'/>"
	    "<primitive id='vip' class='ocf' provider='heartbeat' type='IPaddr2'/><clone id='db-clone'><meta_attributes>%s" IS(
		"notify", "true") "</meta_attributes>" PRIMITIVE "</clone></resources></configuration><status>%s</status></cib>",
	    more, clone, states);
}

static struct overview overview_of(const char *clone, const char *more, const char *states)
{
	_cleanup_free_ char *text = cib(clone, more, states);
	struct overview overview;
	struct error err = {0};
	if (overview_read(text, &overview, &err))
		fail_msg("%s", err.sentence);
	assert_int_equal(overview.count, 1);
	overview_states_parse(&overview);
	return overview;
}

#define THREE                                                                                                         \
	MEMBER("db1", IS("db-state", "primary"), DID("promote", "0", "1799999000") DID("monitor", "8", "1799999100")) \
	MEMBER("db2", IS("db-state", "replica"), DID("start", "0", "1799000000"))                                     \
	MEMBER("db3", IS("db-state", "catching up"), FAILED("start", "no space", "1799990000") DID("start", "0", "1799996400"))

static void roles_say(struct overview *overview, const enum role roles[3])
{
	for (size_t i = 0; i < 3; i++) {
		overview->databases[0].nodes[i].published.role = roles[i];
		overview->databases[0].nodes[i].receives = tri_of(roles[i] == ROLE_REPLICA);
	}
}

static void assert_sentence(const struct overview *overview, const char *wanted)
{
	_cleanup_free_ char *sentence = database_summary(overview, &overview->databases[0], NOW);
	assert_string_equal(sentence, wanted);
}

TEST(a_healthy_cluster_is_told_in_one_sentence)
{
	struct overview overview = overview_of("", "", THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	assert_sentence(&overview, "db: db1 is the primary, promoted 16 min ago.\nThe cluster can survive the loss of 1 node.");
	_cleanup_free_ char *copies = database_copies_text(&overview.databases[0]);
	assert_string_equal(copies, "A commit is acknowledged when 2 nodes have it.");
	struct node_view *late = database_node(&overview.databases[0], "db3");
	str_set(&late->trouble, "catching up: replication lag is 90 s");
	_cleanup_free_ char *state = node_state(late), *age = age_text(late->since, NOW),
			    *unfit = why_not_promotable(&overview.databases[0], late);
	assert_string_equal(state, "catching up");
	assert_string_equal(age, "60 min");
	assert_string_equal(late->result, "no space");
	assert_null(unfit);
	overview_clear(&overview);
}

TEST(parameters_are_those_without_a_rule_and_other_resources_are_none_of_ours)
{
	struct overview overview = overview_of(IS("clone-max", "2"), "", THREE);
	const struct database *database = &overview.databases[0];
	assert_string_equal(database->name, "db");
	assert_string_equal(database->clone, "db-clone");
	assert_string_equal(database->parameters[0], "OCF_RESOURCE_INSTANCE=db");
	assert_string_equal(database->parameters[1], "OCF_RESKEY_port=3307");
	assert_string_equal(database->parameters[2], "OCF_RESKEY_config=/etc/a b.cnf");
	assert_string_equal(database->parameters[3], "OCF_RESKEY_credentials=/etc/s/c");
	assert_null(database->parameters[4]);
	assert_int_equal(database->instances, 2);
	assert_int_equal(database->count, 3);
	assert_null(database_node(database, "db1")->result);
	assert_true(database->managed);
	overview_clear(&overview);
}

TEST(without_one_of_three_no_other_may_fail)
{
	struct overview overview =
	    overview_of("", IS("systole-db", "5.1:majority:3:db1"),
			MEMBER("db1", IS("db-state", "primary"), DID("promote", "0", "1799999990"))
			    MEMBER("db2", IS("db-state", "replica"), "") "<node_state uname='db3' in_ccm='0' crmd='0' join='down'/>");
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_UNKNOWN});
	assert_sentence(&overview, "db: db1 is the primary, promoted 10 s ago.\nThe cluster cannot survive the loss of another node.");
	_cleanup_free_ char *unfit = why_not_promotable(&overview.databases[0], database_node(&overview.databases[0], "db3"));
	assert_string_equal(unfit, "its Pacemaker does not answer");
	overview_clear(&overview);
}

TEST(a_replica_whose_disk_takes_no_writes_is_none_to_rely_on)
{
	struct overview overview = overview_of("", "", THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	database_node(&overview.databases[0], "db3")->published.ill = TRI_YES;
	assert_sentence(&overview, "db: db1 is the primary, promoted 16 min ago.\nThe cluster cannot survive the loss of another node.");
	overview_clear(&overview);
}

TEST(a_primary_that_is_alone_says_where_new_commits_are)
{
	struct overview overview = overview_of("", IS("systole-db", "5.2:alone:3:db1"), THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_RECOVERING, ROLE_RECOVERING});
	assert_sentence(
	    &overview,
	    "db: db1 is the primary, promoted 16 min ago.\nNo failover is possible: its last commits may exist only on that node.");
	overview.databases[0].nodes[0].published.record.waiver = WAIVER_COMMAND;
	assert_sentence(&overview, "db: db1 is the primary, promoted 16 min ago.\n"
				   "It is running without replicas until one has caught up:\nnew commits exist only on that node.");
	overview.databases[0].durability = DURABILITY_ADAPTIVE;
	assert_sentence(
	    &overview,
	    "db: db1 is the primary, promoted 16 min ago.\nIt is running without replicas: new commits exist only on that node.");
	assert_null(database_copies_text(&overview.databases[0]));
	overview_clear(&overview);
}

TEST(nobody_is_the_primary)
{
	struct overview overview = overview_of("", IS("maintenance-mode", "true"), THREE);
	roles_say(&overview, (const enum role[]){ROLE_REPLICA, ROLE_REPLICA, ROLE_REPLICA});
	assert_sentence(&overview, "db: no primary, so nobody can write.");
	assert_false(overview.databases[0].managed);
	overview.quorum = false;
	assert_sentence(&overview, "db: no primary, because this part of the cluster has no quorum: 3 of 3 nodes are here.");
	overview_clear(&overview);
}

TEST(nobody_takes_over_in_maintenance_or_without_notifications)
{
	static const char sentence[] = "db: db1 is the primary, promoted 16 min ago.\nNo failover is possible now.";
	struct overview resting = overview_of("", IS("maintenance-mode", "true"), THREE),
			deaf = overview_of(IS("notify", "false"), "", THREE);
	roles_say(&resting, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	roles_say(&deaf, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	resting.databases[0].nodes[0].sighting = SIGHTING_WORKS;
	assert_sentence(&resting, sentence);
	assert_sentence(&deaf, sentence);
	overview_clear(&resting);
	overview_clear(&deaf);
}

static void assert_notes(const struct overview *overview, const char *wanted)
{
	struct notes notes = notes_collect(&overview->databases[0], nullptr);
	struct strbuf all = {0};
	for (size_t i = 0; i < notes.count; i++)
		strbuf_addf(&all, "%s%s: %s\n%s%s", notes.items[i].nodes, notes.items[i].unfit ? " (unfit)" : "", notes.items[i].text,
			    notes.items[i].advice ? notes.items[i].advice : "", notes.items[i].advice ? "\n" : "");
	_cleanup_free_ char *text = strbuf_take(&all);
	assert_string_equal(text, wanted);
	notes_clear(&notes);
}

static void agent_says(struct overview *overview, const char *node, const char *trouble, const char *unfit)
{
	struct node_view *view = database_node(&overview->databases[0], node);
	str_set(&view->trouble, trouble);
	str_set(&view->unfit, unfit);
}

TEST(a_result_that_is_also_why_a_node_is_unfit_is_said_once)
{
	struct overview overview = overview_of("", IS("systole-db", "5.2:majority:3:db1"), THREE);
	struct node_view *node = database_node(&overview.databases[0], "db3");
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_RECOVERING});
	agent_says(&overview, "db3", nullptr, "it is recovering");
	str_set(&node->result, "it is recovering");
	node->result_at = node->since + 1;
	assert_notes(&overview, "db3 (unfit): it is recovering\n");
	overview_clear(&overview);
}

TEST(a_trouble_does_not_hide_a_failed_backup)
{
	struct overview overview = overview_of("", IS("systole-db", "5.2:majority:3:db1"), THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	str_set(&database_node(&overview.databases[0], "db2")->note, "the automatic backup has failed here");
	assert_notes(&overview, "db2: the automatic backup has failed here\n");
	agent_says(&overview, "db2", "the TLS certificate expires", nullptr);
	str_set(&database_node(&overview.databases[0], "db3")->note, "the automatic backup has failed here");
	assert_notes(&overview, "db2: the TLS certificate expires\ndb2, db3: the automatic backup has failed here\n");
	agent_says(&overview, "db3", "catching up; a failover would wait", nullptr);
	str_set(&database_node(&overview.databases[0], "db3")->note, "a failover would wait");
	str_set(&database_node(&overview.databases[0], "db2")->note, nullptr);
	assert_notes(&overview, "db2: the TLS certificate expires\ndb3: catching up; a failover would wait\n");
	overview_clear(&overview);
}

TEST(what_is_wrong_is_said_once_with_what_to_type)
{
	struct overview overview = overview_of("", IS("systole-db", "5.2:majority:3:db1"), THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	assert_notes(&overview, "");
	agent_says(&overview, "db3",
		   "diverged: has 0-1-7 which the primary db1 lacks. To fill it again: crm_attribute --node db3 --lifetime reboot "
		   "--name systole-db-fill --update yes",
		   "its data is not the primary's");
	assert_notes(&overview, "db3 (unfit): diverged: has 0-1-7 which the primary db1 lacks\nsystole rebuild db3\n");
	agent_says(&overview, "db3", "not connected to the primary: Access denied for user 'r'@'db3'", nullptr);
	/* An older agent gives no id, and its words are not read. */
	assert_notes(&overview, "db3: not connected to the primary: Access denied for user 'r'@'db3'\n");
	overview.databases[0].nodes[2].trouble_id = REASON_REPLICATION_DENIED;
	assert_notes(&overview, "db3: not connected to the primary: Access denied for user 'r'@'db3'\n"
				"scp -p db1:/etc/s/c /etc/s/     # on db3\n");
	roles_say(&overview, (const enum role[]){ROLE_RECOVERING, ROLE_REPLICA, ROLE_REPLICA});
	str_set(&database_node(&overview.databases[0], "db1")->result, "no space");
	overview.databases[0].nodes[0].result_at = NOW;
	agent_says(&overview, "db2", "not to be promoted: db1 took writes alone", "db1 took writes alone");
	agent_says(&overview, "db3", "not to be promoted: db1 took writes alone", "db1 took writes alone");
	for (size_t i = 1; i < 3; i++) {
		overview.databases[0].nodes[i].trouble_id = REASON_NOT_PROMOTABLE;
		overview.databases[0].nodes[i].unfit_id = REASON_PRIMARY_RAN_ALONE;
	}
	assert_notes(&overview, "db1 (unfit): the server is not up: no space\ndb2, db3 (unfit): db1 took writes alone\n");
	overview.databases[0].nodes[0].published.data = TRI_NO;
	assert_notes(&overview, "db1 (unfit): the server is not up: no space\ndb2, db3 (unfit): db1 took writes alone\n"
				"systole give-up db1     # only if its disk is lost; otherwise start that node\n");
	overview_clear(&overview);
}

TEST(a_command_at_the_end_of_a_refusal_has_a_line_of_its_own)
{
	_cleanup_free_ char *apart = text_split_command("db1 is the primary. First: systole switchover"), *folded = text_fold(apart),
			    *inside = text_split_command("run: systole why. Then start it");
	assert_string_equal(folded, "db1 is the primary. First:\n    systole switchover");
	assert_string_equal(inside, "run: systole why. Then start it");
}

TEST(an_exit_reason_that_pacemaker_has_cut_is_not_shown_with_its_broken_end)
{
	_cleanup_free_ char *whole = str_printf("the server has exited: it says %0120d", 0), *cut = str_ndup(whole, 128);
	struct node_view node = {.name = (char *)"db1", .result = cut};
	_cleanup_free_ char *shortened = node_result(&node);
	assert_string_equal(shortened, "the server has exited. The full message is in Pacemaker's log on db1");
	node.trouble = whole;
	_cleanup_free_ char *completed = node_result(&node);
	assert_string_equal(completed, whole);
}

TEST(a_text_is_folded_and_a_long_word_stays_whole)
{
	static const char tens[] = "123456789 123456789 123456789 123456789 123456789 123456789 123456789 123456789 ";
	_cleanup_free_ char *line = str_printf("%s", tens), *more = str_printf("%s%s%s", tens, "x", tens),
			    *word = str_printf(
				"%.*s", 100,
				"----------------------------------------------------------------------------------------------------"),
			    *folded = text_fold(line), *twice = text_fold(more), *whole = text_fold(word);
	assert_int_equal(strlen(folded), 79);
	assert_null(strchr(folded, '\n'));
	assert_ptr_equal(strstr(twice, "\n  x123456789 "), twice + 79);
	assert_string_equal(whole, word);
}

static enum tri may_stop(const struct overview *overview, const char *name)
{
	enum tri may;
	const struct database *database = &overview->databases[0];
	_cleanup_free_ char *sentence = node_stop_verdict(overview, database, database_node(database, name), &may);
	assert_true(strlen(sentence) > 0);
	return may;
}

TEST(a_node_may_be_stopped_only_when_it_is_known_what_it_is)
{
	struct overview overview = overview_of("", "", THREE);
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	assert_int_equal(may_stop(&overview, "db1"), TRI_NO);
	assert_int_equal(may_stop(&overview, "db2"), TRI_YES);
	/* Its attribute manager was restarted. */
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_UNKNOWN, ROLE_REPLICA});
	assert_int_equal(may_stop(&overview, "db2"), TRI_UNKNOWN);
	/* Nobody's attributes could be read. */
	roles_say(&overview, (const enum role[]){ROLE_UNKNOWN, ROLE_UNKNOWN, ROLE_UNKNOWN});
	assert_int_equal(may_stop(&overview, "db1"), TRI_UNKNOWN);
	assert_sentence(&overview, "db: the primary is not known, because db1 has not reported its state.");
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	overview.quorum = false;
	assert_int_equal(may_stop(&overview, "db2"), TRI_UNKNOWN);
	overview_clear(&overview);
}

#define START(call, code) "<lrm_rsc_op operation='start' interval='0' call-id='" call "' rc-code='" code "'/>"

/* A node's published state outlasts its stop. */
TEST(a_start_is_awaited_until_pacemaker_has_its_result)
{
	struct overview overview = overview_of("", "", MEMBER("db1", "", START("9", "0")) MEMBER("db2", "", START("-1", "193")));
	roles_say(&overview, (const enum role[]){ROLE_REPLICA, ROLE_REPLICA, ROLE_UNKNOWN});
	assert_null(why_not_started(nullptr, database_node(&overview.databases[0], "db1")));
	_cleanup_free_ char *why = why_not_started(nullptr, database_node(&overview.databases[0], "db2"));
	assert_non_null(why);
	assert_string_equal(why, "its server is starting");
	overview_clear(&overview);
}

TEST(prometheus_reads_what_each_node_is)
{
	struct overview overview = overview_of("", "",
					       MEMBER("db1", IS("db-state", "primary, its disk is slow"), DID("promote", "0", "1799999000"))
						   MEMBER("db2", IS("db-state", "provisioning 40%"), "")
						       MEMBER("db3", IS("db-state", "promoting: applies 12 transactions"), ""));
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_RECOVERING, ROLE_REPLICA});
	str_set(&overview.databases[0].nodes[0].trouble, "the disk of /var/lib/mysql is very slow");
	overview.databases[0].nodes[0].trouble_id = REASON_DISK_FAULT;
	str_set(&overview.databases[0].nodes[0].version, "0.4.1");
	_cleanup_free_ char *text = metrics_text(&overview, nullptr), *other = metrics_text(&overview, "shop");
	static const char *const lines[] = {
	    "systole_quorum{cluster=\"systole@db1\",database=\"db\"} 1\n",
	    "systole_spare_nodes{cluster=\"systole@db1\",database=\"db\"} 0\n",
	    "systole_primary{cluster=\"systole@db1\",database=\"db\",node=\"db1\"} "
	    "1\nsystole_primary{cluster=\"systole@db1\",database=\"db\",node=\"db2\"} 0\n",
	    "systole_promotable{cluster=\"systole@db1\",database=\"db\",node=\"db2\"} "
	    "0\nsystole_promotable{cluster=\"systole@db1\",database=\"db\",node=\"db3\"} 1\n",
	    "systole_trouble{cluster=\"systole@db1\",database=\"db\",node=\"db1\"} 1\n",
	    "systole_reason{cluster=\"systole@db1\",database=\"db\",node=\"db1\",reason=\"disk-fault\",severity=\"problem\"} 1\n",
	    "systole_commits_slowed{cluster=\"systole@db1\",database=\"db\",node=\"db1\"} 0\n",
	    "systole_state{cluster=\"systole@db1\",database=\"db\",node=\"db1\",state=\"primary, its disk is slow\"} 1\n",
	    "systole_state{cluster=\"systole@db1\",database=\"db\",node=\"db2\",state=\"provisioning\"} 1\n",
	    "systole_state{cluster=\"systole@db1\",database=\"db\",node=\"db3\",state=\"promoting\"} 1\n",
	    "systole_version_info{cluster=\"systole@db1\",database=\"db\",node=\"db1\",version=\"0.4.1\"} 1\n",
	    "systole_version_info{cluster=\"systole@db1\",database=\"db\",node=\"db2\",version=\"unknown\"} 1\n",
	};
	for (size_t i = 0; i < countof(lines); i++)
		if (!strstr(text, lines[i]))
			fail_msg("there is no %s in:\n%s", lines[i], text);
	assert_non_null(strstr(other, "# TYPE systole_state gauge\n"));
	assert_null(strstr(other, "{"));
	overview_clear(&overview);
}

TEST(what_is_no_cib_is_an_error)
{
	static const char *const texts[] = {"", "<cib", "cibadmin: Transport endpoint is not connected"};
	for (size_t i = 0; i < countof(texts); i++) {
		struct overview overview;
		struct error err = {0};
		assert_int_equal(overview_read(texts[i], &overview, &err), -1);
		assert_int_equal(overview.count, 0);
	}
}

static const char *source_of(const struct overview *overview, const char *here)
{
	const struct node_view *source = backup_source_choose(&overview->databases[0], here);
	return source ? source->name : "nobody";
}

TEST(a_backup_is_taken_from_a_replica_in_sync_and_from_the_primary_where_there_is_none)
{
	struct overview overview = overview_of("", "", THREE);
	struct node_view *nodes = overview.databases[0].nodes;
	assert_string_equal(source_of(&overview, "db2"), "nobody");
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	for (size_t i = 0; i < 3; i++)
		nodes[i].published.data = TRI_YES;
	assert_string_equal(source_of(&overview, "db1"), "db2");
	assert_string_equal(source_of(&overview, "db3"), "db3");
	nodes[2].published.diverged = TRI_YES;
	assert_string_equal(source_of(&overview, "db3"), "db2");
	str_set(&nodes[1].trouble, "lags by 90 s");
	assert_string_equal(source_of(&overview, "db3"), "db1");
	overview_clear(&overview);
}

TEST(of_five_nodes_two_may_fail_with_mysql_and_one_with_mariadb)
{
	struct overview overview = overview_of(IS("clone-max", "5"), "", THREE);
	struct database *database = &overview.databases[0];
	roles_say(&overview, (const enum role[]){ROLE_PRIMARY, ROLE_REPLICA, ROLE_REPLICA});
	database->nodes = mem_grow(database->nodes, 5, sizeof(*database->nodes));
	database->nodes[3] = database->nodes[4] = database->nodes[1];
	overview.members = overview.size = database->count = 5;
	database->nodes[0].published.flavour = GTID_FLAVOUR_MYSQL;
	database->nodes[0].published.series = 2607;
	assert_sentence(&overview, "db: db1 is the primary, promoted 16 min ago.\nThe cluster can survive the loss of 2 nodes.");
	database->nodes[0].published.flavour = GTID_FLAVOUR_MARIADB;
	assert_sentence(&overview, "db: db1 is the primary, promoted 16 min ago.\nThe cluster can survive the loss of 1 node.");
	database->count = 3;
	overview_clear(&overview);
}

TEST(the_overview_answers_questions_to_its_cib)
{
	struct overview overview;
	assert_int_equal(overview_read("<cib><node id='1' uname='db1'/><node id='2' uname='db2'/></cib>", &overview, nullptr), 0);
	_cleanup_free_ char *name = overview_find(&overview, "string(/cib/node[@id='%d']/@uname)", 2);
	assert_string_equal(name, "db2");
	assert_null(overview_find(&overview, "string(/cib/node[@id='3']/@uname)"));
	overview_clear(&overview);
	assert_null(overview_find(&overview, "string(/cib/node/@uname)"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_healthy_cluster_is_told_in_one_sentence),
	    cmocka_unit_test(parameters_are_those_without_a_rule_and_other_resources_are_none_of_ours),
	    cmocka_unit_test(without_one_of_three_no_other_may_fail),
	    cmocka_unit_test(a_replica_whose_disk_takes_no_writes_is_none_to_rely_on),
	    cmocka_unit_test(a_primary_that_is_alone_says_where_new_commits_are),
	    cmocka_unit_test(nobody_is_the_primary),
	    cmocka_unit_test(nobody_takes_over_in_maintenance_or_without_notifications),
	    cmocka_unit_test(a_result_that_is_also_why_a_node_is_unfit_is_said_once),
	    cmocka_unit_test(a_trouble_does_not_hide_a_failed_backup),
	    cmocka_unit_test(what_is_wrong_is_said_once_with_what_to_type),
	    cmocka_unit_test(a_command_at_the_end_of_a_refusal_has_a_line_of_its_own),
	    cmocka_unit_test(an_exit_reason_that_pacemaker_has_cut_is_not_shown_with_its_broken_end),
	    cmocka_unit_test(a_text_is_folded_and_a_long_word_stays_whole),
	    cmocka_unit_test(a_node_may_be_stopped_only_when_it_is_known_what_it_is),
	    cmocka_unit_test(a_backup_is_taken_from_a_replica_in_sync_and_from_the_primary_where_there_is_none),
	    cmocka_unit_test(a_start_is_awaited_until_pacemaker_has_its_result),
	    cmocka_unit_test(prometheus_reads_what_each_node_is),
	    cmocka_unit_test(what_is_no_cib_is_an_error),
	    cmocka_unit_test(of_five_nodes_two_may_fail_with_mysql_and_one_with_mariadb),
	    cmocka_unit_test(the_overview_answers_questions_to_its_cib),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
