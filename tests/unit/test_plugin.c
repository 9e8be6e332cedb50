/* The plugin as MariaDB's loader and audit interface meet it, for the versions that the lab cannot run. This file plays the server. */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/str.h"
#include "core/dialect/dialect.h"
#include "plugin/admission.h"
#include "plugin/mariadb_abi.h"
#include "plugin/outsider.h"
#include "plugin/statement.h"
#include "unit.h"

extern struct plugin plugins[] __asm__("_maria_plugin_declarations_");

#define READ_ONLY_ADMIN (UINT64_C(1) << 33)
#define ALL_PRIVILEGES ((UINT64_C(1) << 40) - 1)

struct security_context {
	const char *host, *user, *ip;
	char account[400];
	uint64_t privileges;
};

struct session {
	char query[64];
	struct string statement;
	struct security_context context;
	int killed;
	bool closed;
};

volatile unsigned long rpl_semi_sync_master_wait_sessions, rpl_semi_sync_master_yes_transactions;
volatile char opt_readonly;
static instrument *instruments[120];
instrument **PSI_server = instruments;
static size_t stage_entry;
static struct session *current;

struct session *session_current(void)
{
	return current;
}

int thd_kill_level(const struct session *session)
{
	return session->killed;
}

long long thd_test_options(const struct session *, long long options)
{
	return options;
}

bool query_replace(struct session *session, const char *text, size_t length)
{
	snprintf(session->query, sizeof(session->query), "%.*s", (int)length, text);
	return false;
}

void session_close_socket(struct session *session)
{
	session->closed = true;
}

const struct string *thd_query_string(const struct session *session)
{
	return &session->statement;
}

char *thd_priv_user(struct session *session, size_t *ret_length)
{
	*ret_length = strlen(session->context.account);
	return session->context.account;
}

const char *thd_client_ip(const struct session *session)
{
	return session->context.ip;
}

void context_grant_all(void *context)
{
	struct security_context *granted = context;
	granted->account[0] = '\0';
	granted->privileges = ALL_PRIVILEGES;
}

const char *set_thd_proc_info(void *, const char *stage, const char *, const char *source_file, unsigned int)
{
	instruments[stage_entry](nullptr, source_file, nullptr, nullptr);
	return stage;
}

static void *instrument_unused(void *first, const char *, void *, void *)
{
	return first;
}

/* Starts the plugin in a server that announces stages through that entry. Returns whether it has started. */
static bool plugin_begin(size_t entry)
{
	for (size_t i = 0; i < countof(instruments); i++)
		instruments[i] = instrument_unused;
	stage_entry = entry;
	current = nullptr;
	return plugins[0].begin(nullptr) == 0;
}

static void stage_pass(struct session *session, const char *statement, const char *source_file)
{
	current = session;
	session->statement = (struct string){statement, statement ? strlen(statement) : 0};
	set_thd_proc_info(session, "", "", source_file, 0);
}

static void query_receive(struct session *session, unsigned long id, char *text)
{
	const struct audit_event event = {
	    .session_id = id, .command = "Query", .command_length = 5, .query = text, .query_length = (unsigned int)strlen(text)};
	plugins[0].audit->notify(session, AUDIT_GENERAL, &event);
}

/* A server refuses an audit interface that is older than its own, or of a newer major version. */
TEST(mariadb_10_5_to_13_accept_the_declared_audit_interface)
{
	for (int server = 0x0302; server <= 0x0304; server++)
		assert_true(plugins[0].audit->interface >= server && plugins[0].audit->interface <= (server | 0xff));
}

TEST(a_kill_is_softened_in_the_event_of_the_newest_interface)
{
	const struct {
		unsigned int subclass;
		int error;
		unsigned long thread;
		const char *user;
		unsigned int user_length;
		const char *command;
		unsigned int command_length;
		const char *query;
		unsigned int query_length;
		const void *charset;
		unsigned long long time_s, rows, query_id;
		unsigned int port;
		const char *database;
		size_t database_length;
		unsigned long long time_us;
	} event = {0, 0, 9, "app", 3, "Query", 5, "KILL 7", 6, nullptr, 1, 0, 2, 3306, "shop", 4, 1000000};
	struct session session = {0};
	plugins[0].audit->notify(&session, 0, &event);
	assert_string_equal(session.query, "KILL SOFT 7");
}

TEST(the_plugin_finds_its_entries_or_leaves_the_table_as_it_was)
{
	for (size_t entry = 60; entry < 80; entry++) {
		bool known = entry >= 71 && entry <= 75;
		assert_int_equal(plugin_begin(entry), known);
		assert_int_equal(instruments[entry] != instrument_unused, known);
		plugins[0].end(nullptr);
		for (size_t i = 0; i < countof(instruments); i++)
			assert_true(instruments[i] == instrument_unused);
	}
}

TEST(only_a_hard_kill_of_the_wait_closes_a_connection)
{
	static const struct {
		int killed;
		const char *source_file;
		bool closed;
	} cases[] = {{0, "semisync_master.cc", false},
		     {50, "semisync_master.cc", false},
		     {KILLED_HARD, "sql_parse.cc", false},
		     {KILLED_HARD, "./sql/semisync_master.cc", true}};
	assert_true(plugin_begin(72));
	for (size_t i = 0; i < countof(cases); i++) {
		struct session session = {.killed = cases[i].killed};
		stage_pass(&session, "COMMIT", cases[i].source_file);
		assert_int_equal(session.closed, cases[i].closed);
	}
}

/* Returns whether a session of that account and address passes read_only with a write, after it has sent `first`. */
static bool can_write(const char *account, const char *ip, const char *first)
{
	struct session session = {.context = {.ip = ip, .privileges = ALL_PRIVILEGES}};
	snprintf(session.context.account, sizeof(session.context.account), "%s", account);
	_cleanup_free_ char *text = str_dup(first);
	query_receive(&session, 1, text);
	opt_readonly = true;
	stage_pass(&session, nullptr, "mysqld.cc");
	stage_pass(&session, "DELETE FROM t", "sql_parse.cc");
	bool passes = session.context.privileges & READ_ONLY_ADMIN;
	opt_readonly = false;
	stage_pass(&session, nullptr, "mysqld.cc");
	assert_true((session.context.privileges & ALL_PRIVILEGES) == ALL_PRIVILEGES);
	return passes;
}

TEST(only_the_server_and_local_sessions_of_systole_pass_read_only)
{
	assert_true(plugin_begin(71));
	const struct dialect *const dialects[] = {dialect_for(&(struct server_version){GTID_FLAVOUR_MARIADB, 10, 5, 9}),
						  dialect_for(&(struct server_version){GTID_FLAVOUR_MARIADB, 11, 8, 0})};
	for (size_t i = 0; i < countof(dialects); i++) {
		assert_true(can_write("root", nullptr, dialect_statement(dialects[i], STATEMENT_SESSION)));
		assert_false(can_write("root", "10.0.0.1", dialect_statement(dialects[i], STATEMENT_SESSION)));
	}
	assert_false(can_write("root", nullptr, "SET NAMES utf8mb4"));
	assert_true(can_write("", nullptr, "DO 0"));
}

TEST(upkeep_is_told_from_writes)
{
	static const char *const upkeep[] = {"SET GLOBAL read_only = 0",
					     "/* x */ set @@global.read_only=0",
					     "/*!40101 SET sql_log_bin=0 */",
					     "START ALL SLAVES",
					     "ANALYZE LOCAL TABLE t",
					     "SHOW",
					     "--\nSHOW"};
	static const char *const others[] = {"",
					     "SET",
					     "SET @",
					     "SET @a = f()",
					     "SET autocommit = 1",
					     "SET /*M!100000 STATEMENT a=1 FOR */ DROP TABLE t",
					     "START TRANSACTION",
					     "ANALYZE DELETE FROM t",
					     "/* SHOW */ DROP TABLE t",
					     "/*!"};
	for (size_t i = 0; i < countof(upkeep); i++)
		assert_true(statement_is_upkeep(upkeep[i], strlen(upkeep[i])));
	for (size_t i = 0; i < countof(others); i++)
		assert_false(statement_is_upkeep(others[i], strlen(others[i])));
}

/* Returns whether a statement reaches the parser as it was sent, in a new session of that account that has sent `first`. */
static bool is_left_alone(const char *account, const char *first, const char *statement)
{
	static unsigned long id = 100;
	struct session session = {0};
	snprintf(session.context.account, sizeof(session.context.account), "%s", account);
	_cleanup_free_ char *before = str_dup(first), *text = str_dup(statement);
	query_receive(&session, ++id, before);
	query_receive(&session, id, text);
	return str_equal(text, statement);
}

TEST(only_an_outsiders_question_about_semi_sync_is_spoiled)
{
	static const char replica[] = "SET @master_binlog_checksum= @@global.binlog_checksum",
			  question[] = "SHOW VARIABLES LIKE 'rpl_semi_sync_master_enabled'";
	static char ours[] = "systole_repl";
	assert_true(is_left_alone("reports", replica, question)); /* without the option, nobody is known to be an outsider */
	*outsider_options[0]->value = ours;
	assert_false(is_left_alone("reports", replica, question));
	assert_false(is_left_alone("reports", "SET @source_binlog_checksum = 1", "SELECT @@global.rpl_semi_sync_source_enabled"));
	assert_true(is_left_alone(ours, replica, question));
	assert_true(is_left_alone("reports", "DO 0", question));
	assert_true(is_left_alone("reports", replica, "SET @rpl_semi_sync_slave= 1"));
}

TEST(an_account_with_addresses_is_refused_from_all_others)
{
	static char ours[] = "systole_repl", site[] = "systole_site", path[] = "/tmp/test_plugin.XXXXXX";
	static const char lines[] = "10.0.0.11 systole_repl\nfd00::2 systole_repl\n10.0.0.9 systole_repl_old\n10.0.0.8 reports\n";
	*outsider_options[0]->value = ours;
	*site_account_option.value = site;
	*admission_file_option.value = path;
	int fd = mkstemp(path);
	assert_int_equal(write(fd, lines, strlen(lines)), strlen(lines));
	close(fd);
	assert_false(admission_refuses(ours, "10.0.0.11"));
	assert_false(admission_refuses(ours, "fd00::2"));
	assert_false(admission_refuses(ours, nullptr));
	assert_true(admission_refuses(ours, "10.0.0.1"));
	assert_true(admission_refuses(ours, "10.0.0.111"));
	assert_true(admission_refuses(ours, "10.0.0.9"));
	assert_false(admission_refuses(site, "10.0.0.1"));
	assert_false(admission_refuses("reports", "10.0.0.1"));
	assert_int_equal(unlink(path), 0);
	assert_false(admission_refuses(ours, "10.0.0.1"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(mariadb_10_5_to_13_accept_the_declared_audit_interface),
	    cmocka_unit_test(a_kill_is_softened_in_the_event_of_the_newest_interface),
	    cmocka_unit_test(the_plugin_finds_its_entries_or_leaves_the_table_as_it_was),
	    cmocka_unit_test(only_a_hard_kill_of_the_wait_closes_a_connection),
	    cmocka_unit_test(only_the_server_and_local_sessions_of_systole_pass_read_only),
	    cmocka_unit_test(upkeep_is_told_from_writes),
	    cmocka_unit_test(only_an_outsiders_question_about_semi_sync_is_spoiled),
	    cmocka_unit_test(an_account_with_addresses_is_refused_from_all_others),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
