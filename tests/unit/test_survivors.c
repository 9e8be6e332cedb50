/* What `systole force-quorum` decides: the new corosync.conf, the record, the refusals, and how a lost node knows that it is one. */
#include <unistd.h>

#include "cli/quorum/survivors.h"
#include "cli/view/refusals.h"
#include "core/facts/forced.h"
#include "core/facts/witness.h"
#include "core/setup/nodelist.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/cluster/lost.h"
#include "run/node/store.h"
#include "unit.h"

static const char three[] = "# node {\ntotem {\n\tversion: 2\n\tconfig_version: 7\n\tinterface {\n\t\tlinknumber: 0\n\t}\n}\n"
			    "nodelist {\n\tnode {\n\t\tring0_addr: 10.0.0.1\n\t\tname: node1\n\t}\n"
			    "  node{\r\n\t\tname: node10\r\n\t\tring0_addr: 10.0.0.10\r\n\t\t# }\r\n\t\tring2_addr: fd00::10\r\n  }\r\n"
			    "\tnode {\n\t\tring0_addr: node3\n\t}\n}\n"
			    "quorum {\n\tprovider: corosync_votequorum\n\texpected_votes: 3\n\twait_for_all: 1\n\n"
			    "\tdevice {\n\t\tnet {\n\t\t\thost: arbiter\n\t\t}\n\t}\n}\n";

static void assert_text(char *text, const char *wanted)
{
	_cleanup_free_ char *owned = text;
	assert_non_null(owned);
	assert_string_equal(owned, wanted);
}

static void assert_says(char *text, const char *wanted)
{
	_cleanup_free_ char *owned = text;
	const char *said = owned ? owned : "";
	if (wanted ? !strstr(said, wanted) : *said != '\0')
		fail_msg("wanted \"%s\", got \"%s\"", wanted ? wanted : "", said);
}

TEST(nodes_are_read_with_all_their_links)
{
	assert_text(nodelist_names(three), "node1 node10 node3 ");
	assert_text(nodelist_addresses(three, "node10"), "10.0.0.10 fd00::10 ");
	assert_text(nodelist_addresses(three, "node2"), "");
	assert_text(nodelist_names(nullptr), "");
}

TEST(one_node_keeps_nothing_that_was_made_for_more)
{
	assert_text(
	    nodelist_without(three, "node10 node3", true),
	    "# node {\ntotem {\n    config_version: 8\n\tversion: 2\n\tinterface {\n\t\tlinknumber: 0\n\t}\n}\n"
	    "nodelist {\n\tnode {\n\t\tring0_addr: 10.0.0.1\n\t\tname: node1\n\t}\n}\nquorum {\n\tprovider: corosync_votequorum\n\n}\n");
}

TEST(two_nodes_get_two_node_and_lose_it_again)
{
	_cleanup_free_ char *two = nodelist_without(three, "node1", true), *one = nodelist_without(two, "node3", true);
	assert_text(nodelist_names(two), "node10 node3 ");
	assert_text(corosync_value(two, "/quorum/two_node"), "1");
	assert_null(corosync_value(one, "/quorum/two_node"));
	assert_text(corosync_value(one, "/totem/config_version"), "9");
}

TEST(two_nodes_without_fencing_need_each_other_for_quorum)
{
	_cleanup_free_ char *unfenced = nodelist_without(three, "node1", false), *fenced = nodelist_without(three, "node1", true);
	assert_text(nodelist_names(unfenced), "node10 node3 ");
	assert_null(corosync_value(unfenced, "/quorum/two_node"));
	assert_text(corosync_without_two_node(fenced), unfenced);
}

TEST(a_node_that_is_replaced_takes_only_its_own_section_with_it)
{
	static const char section[] = "\tnode {\n\t\tring0_addr: 10.0.0.1\n\t\tname: node1\n\t}\n";
	const char *at = strstr(three, section);
	_cleanup_free_ char *wanted = str_printf("%.*s%s", (int)(at - three), three, at + strlen(section));
	assert_text(nodelist_vacated(three, "node1"), wanted);
	assert_text(nodelist_vacated(wanted, "node1"), wanted);
}

/* Appends the lines of a file, with random indents, line ends and comments. */
static void lines_add(struct strbuf *text, const char *lines, unsigned int *seed)
{
	static const char *const before[] = {"",       "\t", "\n  ", "# }\n", " # node {\n", "#ring0_addr: 127.0.0.1\n", "# device {\n",
					     "a: {}\n"};
	for (; *lines; lines = strchr(lines, '\n') + 1) {
		strbuf_add(text, before[(size_t)rand_r(seed) % countof(before)]);
		strbuf_addf(text, "%.*s%s", (int)strcspn(lines, "\n"), lines, rand_r(seed) % 2 ? "\n" : " \r\n");
	}
}

static bool script_says(const char *function, const char *conf)
{
	_cleanup_free_ char *top = realpath(getenv("srcdir") ? getenv("srcdir") : ".", nullptr),
			    *path = str_printf("%s/src/cli/job/scripts/membership.sh", top);
	const char *const argv[] = {"/bin/sh", "-c", ". \"$0\"; corosync_conf=$1; $2", path, "@SECRET@", function, nullptr};
	int status = 0;
	const struct proc_helper shell = {.argv = (char *const *)argv, .input = -1, .secret = conf, .uid = geteuid(), .gid = getegid()};
	assert_int_equal(proc_help(&shell, UINT64_MAX / 2, &status, nullptr, nullptr, nullptr), 0);
	return status == 0;
}

TEST(comments_and_other_sections_change_no_answer_here_or_in_the_scripts)
{
	unsigned int seed = 82;
	for (int round = 0; round < 5000; round++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		bool pair = round & 1, device = round & 2, packaged = round & 4;
		lines_add(&text, "totem {\ntoken: 700\n}\nnodelist {\nnode {\nname: a\n", &seed);
		lines_add(&text, packaged ? "ring0_addr:\t127.0.0.1\n}\n" : "ring0_addr: 127.0.0.10\n}\n", &seed);
		lines_add(&text, pair ? "node{\nring0_addr: b\nring1_addr: ::2\n}\n}\n" : "}\n", &seed);
		lines_add(&text, device ? "quorum {\ndevice {\nnet {\n}\n}\n}\n" : "quorum {\n}\n", &seed);
		lines_add(&text, "service {\nname: c\ntoken: 1\n}\n", &seed);
		const struct corosync_facts facts = corosync_facts(text.text);
		assert_true(facts.nodes == 1u + pair && facts.has_second_link == pair && facts.has_device == device);
		assert_true(facts.alone == (packaged && !pair) && facts.totem.token_ms == 700 && !corosync_lists(text.text, "c"));
		assert_text(nodelist_addresses(text.text, "b"), pair ? "b ::2 " : "");
		_cleanup_free_ char *without = nodelist_without(text.text, "b", true);
		assert_text(nodelist_names(without), "a ");
		assert_false(corosync_facts(without).has_device);
		if (round < 32)
			assert_true(script_says("cluster_is_alone", text.text) == facts.alone &&
				    script_says("cluster_has_device", text.text) == device);
	}
}

TEST(a_damaged_file_is_read_within_its_bounds)
{
	unsigned int seed = 1;
	for (int round = 0; round < 20000; round++) {
		_cleanup_free_ char *text = str_ndup(three, (size_t)rand_r(&seed) % sizeof(three));
		for (int change = 0; *text && change < 6; change++)
			text[(size_t)rand_r(&seed) % strlen(text)] = "{}\n#: \r"[rand_r(&seed) % 7];
		_cleanup_free_ char *names = nodelist_names(text), *links = nodelist_addresses(text, "node10"),
				    *without = nodelist_without(text, "node10", true);
		assert_true(strlen(names) <= strlen(text) && strlen(links) <= strlen(text));
		assert_true(strlen(without) <= strlen(text) + 100);
	}
}

TEST(only_a_node_of_this_cluster_that_has_missed_the_forcing_is_lost)
{
	_cleanup_free_ char *reason = forced_reason(7);
	uint64_t first = forced_epoch(5), second = forced_epoch(first + 1);
	assert_true(forced_without(7, 5, first + 1, reason));
	assert_true(forced_without(7, 5000, first + 1, reason)); /* it has held elections of its own */
	assert_true(forced_without(7, first + 1, second + 1, reason));
	assert_false(forced_without(7, first, first + 1, reason)); /* a survivor that has only the record */
	assert_false(forced_without(7, 0, first + 1, reason));	   /* a new machine */
	assert_false(forced_without(8, 5, first + 1, reason));	   /* the other site, which replicates the row */
	assert_false(forced_without(7, 5, first + 1, "promotion"));
	assert_true(forced_without(0, 5, first + 1, reason)); /* it was lost before it had stored the identity */
	assert_false(forced_without(0, 5, first + 1, "promotion"));
	assert_false(forced_without(0, 5, first + 1, nullptr));
	assert_false(forced_without(7, 5, first + 1, nullptr));
}

struct scene {
	struct node_view nodes[5];
	struct database database;
	struct overview overview;
	struct record record;
};

/* nodes: a letter for each of node1, node2...: primary, replica, non-voting, witness, or - for offline. */
static void scene_make(struct scene *scene, const char *nodes, const char *record, bool quorum)
{
	static char names[][6] = {"node1", "node2", "node3", "node4", "node5"};
	*scene = (struct scene){.database = {.name = (char *)"db", .clone = (char *)"db-clone", .durability = DURABILITY_ADAPTIVE},
				.overview.quorum = quorum};
	scene->database.nodes = scene->nodes;
	scene->database.instances = scene->database.count = strlen(nodes);
	for (size_t i = 0; nodes[i]; i++)
		scene->nodes[i] = (struct node_view){.name = names[i],
						     .online = nodes[i] != '-',
						     .non_voting = nodes[i] == 'n',
						     .published.role = nodes[i] == 'p'	 ? ROLE_PRIMARY
								       : nodes[i] == 'w' ? ROLE_WITNESS
											 : ROLE_REPLICA};
	(void)record_told_parse(record, &scene->record);
}

TEST(quorum_is_forced_only_where_the_usual_rules_cannot_go_on)
{
	static const struct {
		const char *nodes, *record;
		bool quorum;
		const char *refusal;
	} rows[] = {
	    {"p--", "5.1:majority:3:node1", false, nullptr},
	    {"r--", "5.2:alone:3:node2", false, nullptr},
	    {"r-", "5.1:majority:2:node2", false, nullptr},
	    {"p-", "5.1:majority:2:node1", true, nullptr},    /* its commits wait */
	    {"rnn--", "5.1:majority:3:node4", true, nullptr}, /* Corosync counts the non-voting replicas */
	    {"rrr--", "5.1:majority:5:node4", true, nullptr}, /* MariaDB needs four reports */
	    {"pr-", "5.1:majority:3:node1", true, "enough nodes"},
	    {"rr-", "5.2:alone:3:node3", true, "enough nodes"},
	    {"p-", "5.2:alone:2:node1", true, "enough nodes"},
	    {"r-w", "5.1:majority:3:node2", true, "enough nodes"},
	    {"r---w", "5.1:majority:4:node2", false, "the witness node5 is running"},
	    {"rp---", "5.2:alone:5:node2", false, "node2 has unreplicated writes"},
	    {"---", "5.1:majority:3:node1", false, "still starting"},
	    {"r--", "", false, "knows of no primary"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		struct scene scene;
		scene_make(&scene, rows[i].nodes, rows[i].record, rows[i].quorum);
		assert_says(why_not_force(&scene.overview, &scene.database, "node1", &scene.record), rows[i].refusal);
	}
}

TEST(the_newest_record_names_its_voters_also_when_the_cib_has_caught_up)
{
	struct scene scene;
	scene_make(&scene, "prw", "5.1:majority:3:node1", true);
	scene.database.record = scene.nodes[0].published.record = scene.record;
	assert_true(record_name(&scene.nodes[0].published.record, "witness:node3"));
	assert_true(record_names_witness(database_record(&scene.database), "node3"));
}

TEST(the_new_record_counts_the_survivors_and_keeps_unreplicated_writes_bound)
{
	static const struct {
		const char *nodes, *before, *after;
	} rows[] = {
	    {"r--", "5.2:alone:3:node2", "100000.1:alone:1:node1 100000.1:node1"},
	    {"r-r--", "5.2:alone:5:node2", "100000.1:majority:2:node1 100000.1:node1,node3"},
	    {"r-r--", "5.2:alone:5:node1", "100000.1:alone:2:node1 100000.1:node1,node3"},
	    {"rnr--", "100007.1:majority:4:node4", "200000.1:majority:2:node1 200000.1:node1,node3"},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		struct scene scene;
		scene_make(&scene, rows[i].nodes, rows[i].before, false);
		const struct record next = record_forced(&scene.database, "node1", &scene.record, 6);
		assert_text(record_told_format(&next), rows[i].after);
	}
}

TEST(a_voter_that_only_the_record_still_names_is_missing_too)
{
	struct scene scene;
	scene_make(&scene, "r-", "5.1:majority:3:node1 5.1:node1,node2,node4", false);
	assert_text(missing_nodes(&scene.overview, &scene.database, "node1 node3 ", &scene.record), "node3 node2 node4 ");
}

TEST(no_survivor_is_told_that_nothing_can_be_lost)
{
	struct scene scene;
	scene_make(&scene, "p--", "5.1:majority:3:node1", false);
	assert_says(loss_text(&scene.database, &scene.record, 5), "If the lost nodes elected another primary");
	assert_says(loss_text(&scene.database, &scene.record, 6), "was being replaced");
	scene_make(&scene, "r--", "5.2:alone:3:node2", false);
	assert_says(loss_text(&scene.database, &scene.record, 5), "node2 was running without replicas");
	scene_make(&scene, "r--", "5.1:majority:3:node2", false);
	assert_says(loss_text(&scene.database, &scene.record, 5), "What it had not sent here is LOST");
}

TEST(a_file_lost_that_cannot_be_read_permits_no_start)
{
	char directory[] = "/tmp/systole-lost-XXXXXX";
	assert_non_null(mkdtemp(directory));
	_cleanup_free_ char *path = str_printf("%s/lost", directory), *run = str_printf("%s/run", directory);
	_cleanup_(store_close) struct context ctx = {.state_dir = str_dup(directory), .run_dir = str_dup(run)};
	context_name_files(&ctx);
	struct error err = {0};
	assert_int_equal(lost_check(&ctx, &err), 0);
	assert_int_equal(file_write(path, "node1", 0600, &err), 0);
	assert_int_equal(lost_check(&ctx, &err), -1);
	assert_int_equal(truncate(path, 64), 0); /* zeros, as a damaged file system leaves them */
	assert_int_equal(lost_check(&ctx, &err), -1);
	assert_says(str_dup(err.sentence), "cannot be read");
	assert_int_equal(unlink(path), 0);
	assert_int_equal(symlink("not-mounted", path), 0);
	assert_int_equal(lost_check(&ctx, &err), -1);
	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(directory), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nodes_are_read_with_all_their_links),
	    cmocka_unit_test(one_node_keeps_nothing_that_was_made_for_more),
	    cmocka_unit_test(two_nodes_get_two_node_and_lose_it_again),
	    cmocka_unit_test(two_nodes_without_fencing_need_each_other_for_quorum),
	    cmocka_unit_test(a_node_that_is_replaced_takes_only_its_own_section_with_it),
	    cmocka_unit_test(comments_and_other_sections_change_no_answer_here_or_in_the_scripts),
	    cmocka_unit_test(a_damaged_file_is_read_within_its_bounds),
	    cmocka_unit_test(only_a_node_of_this_cluster_that_has_missed_the_forcing_is_lost),
	    cmocka_unit_test(quorum_is_forced_only_where_the_usual_rules_cannot_go_on),
	    cmocka_unit_test(the_newest_record_names_its_voters_also_when_the_cib_has_caught_up),
	    cmocka_unit_test(the_new_record_counts_the_survivors_and_keeps_unreplicated_writes_bound),
	    cmocka_unit_test(a_voter_that_only_the_record_still_names_is_missing_too),
	    cmocka_unit_test(no_survivor_is_told_that_nothing_can_be_lost),
	    cmocka_unit_test(a_file_lost_that_cannot_be_read_permits_no_start),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
