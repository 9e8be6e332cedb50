#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "core/setup/adopt.h"
#include "core/setup/setup.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "unit.h"

static struct adoption seen;
static struct adopt_server *old, *replica, *empty;

static void position(struct adopt_server *server, const char *text)
{
	gtid_set_free(server->facts.executed);
	server->facts.executed = gtid_set_parse(GTID_FLAVOUR_MARIADB, text);
}

static void runs(struct adopt_server *server, bool primary)
{
	server->login = LOGIN_DONE;
	server->version = server->machine.version;
	server->log_bin = server->has_gtids = server->machine.serves = true;
	server->facts.server_id = server->machine.server_id;
	server->facts.writable = tri_of(primary);
	server->facts.has_source = tri_of(!primary);
	server->facts.receiver = server->facts.applier = primary ? THREAD_STOPPED : THREAD_RUNNING;
	str_set(&server->machine.schemas, "shop");
	position(server, primary ? "0-1-20" : "0-1-18");
}

/* Three nodes: the old primary with Keepalived and the address, a replica, and an empty one. Nothing is to be said of them. */
static void world(enum adopt_stage stage)
{
	adoption_clear(&seen);
	seen = (struct adoption){mem_alloc(3 * sizeof(*old)), 3, str_dup("10.0.0.50"), .address_answers = true};
	for (size_t i = 0; i < 3; i++)
		seen.servers[i] = (struct adopt_server){
		    .name = str_printf("db%zu", i + 1),
		    .is_node = true,
		    .online = true,
		    .not_adopted = i == 0 || stage == ADOPT_FOLLOW,
		    .login = LOGIN_NOBODY,
		    .machine = {
			.seen = TRI_YES, .version = {GTID_FLAVOUR_MARIADB, 10, 11, 6}, .server_id = i + 1, .free_bytes = 1ull << 30}};
	old = &seen.servers[0];
	replica = &seen.servers[1];
	empty = &seen.servers[2];
	runs(old, true);
	runs(replica, false);
	if (stage != ADOPT_FOLLOW)
		runs(empty, false);
	old->machine.has_address = old->machine.has_keepalived = old->machine.starts_closed = true;
}

/* The ids in their order; what is only worth knowing has a question mark. Each has a remedy, and both are one line. */
#define says(stage, wanted)                             \
	do {                                            \
		_cleanup_free_ char *ids = said(stage); \
		assert_string_equal(ids, wanted);       \
	} while (0)

static char *said(enum adopt_stage stage)
{
	_cleanup_(obstacles_clear) struct obstacles found = adopt_obstacles(&seen, stage);
	struct strbuf ids = {0};
	size_t blocking = 0;
	for (size_t i = 0; i < found.count; i++) {
		strbuf_addf(&ids, "%s%s%s", i ? " " : "", found.items[i].id, found.items[i].blocks ? "" : "?");
		blocking += found.items[i].blocks;
		assert_true(*found.items[i].remedy && !strpbrk(found.items[i].text, "\n\033"));
	}
	assert_int_equal(blocking, found.blocking);
	return strbuf_take(&ids);
}

TEST(a_primary_with_a_replica_and_an_empty_node_has_nothing_in_its_way)
{
	world(ADOPT_FOLLOW);
	says(ADOPT_FOLLOW, "");
	assert_true(adopt_is_empty(empty) && !adopt_is_empty(replica));
	says(ADOPT_FINISH, "not-adopted not-adopted");
	world(ADOPT_FINISH);
	says(ADOPT_FINISH, "");
	says(ADOPT_BACK, "");
}

TEST(all_obstacles_are_listed_at_once)
{
	world(ADOPT_FOLLOW);
	old->log_bin = false;
	old->binlog_filter = str_dup("Binlog_Do_DB = a\n\033b");
	old->lost = str_dup("shop.log (MyISAM)");
	old->anonymous = str_dup("db2");
	old->taken = str_dup("systole_repl");
	old->manager = str_dup("MHA");
	old->bytes = 1ull << 30;
	replica->facts.filter = str_dup("Replicate_Do_DB = a");
	replica->facts.delay_s = 60;
	replica->machine.has_keepalived = replica->elsewhere = true;
	replica->machine.problem = str_dup("sync_binlog=0");
	position(replica, "0-2-19");
	empty->machine.version.minor = 6;
	empty->machine.server_id = 1;
	seen.old_resource = str_dup("mysql");
	says(ADOPT_FOLLOW,
	     "no-binlog filter tables anonymous account old-resource manager keepalived datadir options filter delay errant "
	     "version room server-id");
}

TEST(what_was_not_seen_is_not_taken_for_good)
{
	for (enum adopt_login login = LOGIN_UNKNOWN; login <= LOGIN_REFUSED; login++) {
		world(ADOPT_FINISH);
		old->login = login;
		says(ADOPT_FINISH, login == LOGIN_DONE ? "" : "login");
		says(ADOPT_LOST, login == LOGIN_NOBODY || login == LOGIN_SILENT ? "" : "not-lost");
		world(ADOPT_FINISH);
		replica->login = login;
		says(ADOPT_FINISH, login == LOGIN_DONE ? "" : "login");
		says(ADOPT_BACK, login == LOGIN_DONE ? "" : "login");
	}
	world(ADOPT_FINISH);
	position(replica, nullptr);
	says(ADOPT_FINISH, "errant");
	world(ADOPT_FINISH);
	old->machine = (struct adopt_machine){.schemas = old->machine.schemas};
	says(ADOPT_FINISH, "restarts-writable? address-taken needs-ssh");
}

TEST(a_server_with_data_is_not_stopped_unseen)
{
	world(ADOPT_FOLLOW);
	replica->login = LOGIN_REFUSED;
	says(ADOPT_FOLLOW, "login");
	replica->machine.serves = false; /* its data is compared by the agent */
	says(ADOPT_FOLLOW, "");
	assert_false(adopt_is_empty(replica) || adopt_is_beyond_reach(replica));
	replica->machine.seen = TRI_UNKNOWN;
	assert_true(adopt_is_beyond_reach(replica));
}

TEST(a_primary_that_is_none_is_refused_but_for_two_that_replicate_from_each_other)
{
	world(ADOPT_FOLLOW);
	old->facts.writable = TRI_NO;
	says(ADOPT_FOLLOW, "no-primary");
	old->facts.writable = old->facts.has_source = TRI_YES;
	old->facts.receiver = THREAD_RUNNING;
	says(ADOPT_FOLLOW, "no-primary");
	replica->is_source = true;
	says(ADOPT_FOLLOW, "");
	world(ADOPT_FINISH);
	old->facts.writable = TRI_NO; /* by a run that was killed */
	says(ADOPT_FINISH, "");
}

TEST(what_could_write_beside_the_new_primary_is_told_early_and_blocks_the_switchover)
{
	for (enum adopt_stage stage = ADOPT_FOLLOW; stage <= ADOPT_FINISH; stage++) {
		world(stage);
		old->passing = str_dup("'app'@'%'");
		old->events = 1;
		old->machine.starts_closed = false;
		old->busy = str_dup("session 7 is in the middle of ALTER");
		says(stage, stage == ADOPT_FOLLOW ? "passing? events? restarts-writable?" : "passing events restarts-writable busy");
		seen.manages_events = true;
		says(stage, stage == ADOPT_FOLLOW ? "passing? restarts-writable?" : "passing restarts-writable busy");
	}
}

TEST(different_settings_stop_the_adoption_until_the_administrator_has_chosen)
{
	world(ADOPT_FOLLOW);
	seen.options_differ = true;
	says(ADOPT_FOLLOW, "settings");
	world(ADOPT_FINISH);
	replica->client_variables = str_dup("max_connections: 400 on db1, 151 on db2");
	empty->other_variables = str_dup("sort_buffer_size: 65536 on db1, 262144 on db3");
	says(ADOPT_FINISH, "variables tuning?");
	says(ADOPT_BACK, "");
	seen.keeps_settings = true;
	says(ADOPT_FINISH, "variables? tuning?");
}

TEST(tables_without_transactions_are_in_the_way_only_of_a_copy)
{
	world(ADOPT_FOLLOW);
	old->unsafe_tables = str_dup("wiki.searchindex (MyISAM)");
	old->memory_tables = str_dup("wiki.hitcounter");
	old->local_accounts = str_dup("'wiki'@'localhost'");
	says(ADOPT_FOLLOW, "memory? engines local-accounts?");
	runs(empty, false);
	says(ADOPT_FOLLOW, "memory? local-accounts?");
	for (size_t i = 0; i < seen.count; i++)
		old[i].version = old[i].machine.version = (struct server_version){GTID_FLAVOUR_MYSQL, 8, 4, 2};
	says(ADOPT_FOLLOW, "memory? engines? local-accounts?");
	seen.preview = true;
	says(ADOPT_FOLLOW, "memory? engines local-accounts?");
}

TEST(gtids_are_not_switched_on_past_a_replica_that_cannot_be_reached)
{
	world(ADOPT_FOLLOW);
	replica->is_node = false;
	replica->login = LOGIN_REFUSED;
	says(ADOPT_FOLLOW, "login?");
	old->has_gtids = false;
	says(ADOPT_FOLLOW, "gtids? login");
}

TEST(clone_wants_the_same_release_and_a_replica_only_the_same_series)
{
	world(ADOPT_FOLLOW);
	old->version = old->machine.version = (struct server_version){GTID_FLAVOUR_MYSQL, 8, 0, 33};
	replica->machine.version = empty->machine.version = (struct server_version){GTID_FLAVOUR_MYSQL, 8, 0, 40};
	says(ADOPT_FOLLOW, "version");
	old->version.patch = 37;
	says(ADOPT_FOLLOW, "");
}

TEST(a_machine_is_believed_only_when_it_has_said_everything)
{
	world(ADOPT_FOLLOW);
	assert_false(adopt_machine_parse("address=1\nschemas=complete=1\n", &empty->machine));
	assert_true(adopt_machine_parse("motd\naddress=1\nmanager=\nversion=/usr/sbin/mysqld  Ver 8.0.33 for Linux\nfree=x\ncomplete=1",
					&empty->machine));
	assert_true(empty->machine.has_address && !empty->machine.manager && !empty->machine.starts_closed && !empty->machine.free_bytes);
	assert_int_equal(empty->machine.version.patch, 33);
}

TEST(the_resources_come_with_the_constraints_that_keep_them_from_what_runs)
{
	for (int crmsh = 0; crmsh <= 1; crmsh++) {
		_cleanup_(setup_clear) struct setup setup = {0};
		_cleanup_(command_lines_clear) struct command_lines lines = {0};
		_cleanup_strbuf_ struct strbuf all = {0};
		assert_int_equal(setup_take(&setup, SETUP_NODES, "a b c", nullptr) || setup_take(&setup, SETUP_FENCING, "none", nullptr) ||
				     setup_take(&setup, SETUP_ADDRESS, "10.0.0.50/24", nullptr) ||
				     setup_take(&setup, SETUP_PARAMETERS, "old_primary=a", nullptr) ||
				     setup_commands(&setup, &(struct setup_way){.crmsh = crmsh, .cib = "", .file = "f"}, &lines, nullptr),
				 0);
		for (size_t i = 0; i < lines.count; i++) {
			_cleanup_free_ char *text = command_text(&lines.items[i]);
			strbuf_add(&all, text);
		}
		const char *const wanted[] = {
		    "rsc=\"db-clone\"><rule id=\"systole-adopt-role-db-rule\" score=\"-INFINITY\" role=\"Promoted\"",
		    "rsc=\"vip\" resource-discovery=\"never\"", "db-on-a\" rsc=\"db-clone\" resource-discovery=\"never\"",
		    "db-on-c\" rsc=\"db-clone\" resource-discovery=\"never\""};
		for (size_t i = 0; i < countof(wanted); i++)
			assert_true(strstr(all.text, wanted[i]) &&
				    strstr(all.text, wanted[i]) < strstr(all.text, crmsh ? "commit" : "cib-push"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_primary_with_a_replica_and_an_empty_node_has_nothing_in_its_way),
	    cmocka_unit_test(all_obstacles_are_listed_at_once),
	    cmocka_unit_test(what_was_not_seen_is_not_taken_for_good),
	    cmocka_unit_test(a_server_with_data_is_not_stopped_unseen),
	    cmocka_unit_test(a_primary_that_is_none_is_refused_but_for_two_that_replicate_from_each_other),
	    cmocka_unit_test(what_could_write_beside_the_new_primary_is_told_early_and_blocks_the_switchover),
	    cmocka_unit_test(different_settings_stop_the_adoption_until_the_administrator_has_chosen),
	    cmocka_unit_test(tables_without_transactions_are_in_the_way_only_of_a_copy),
	    cmocka_unit_test(gtids_are_not_switched_on_past_a_replica_that_cannot_be_reached),
	    cmocka_unit_test(clone_wants_the_same_release_and_a_replica_only_the_same_series),
	    cmocka_unit_test(a_machine_is_believed_only_when_it_has_said_everything),
	    cmocka_unit_test(the_resources_come_with_the_constraints_that_keep_them_from_what_runs),
	};
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
	adoption_clear(&seen);
	return failed;
}
