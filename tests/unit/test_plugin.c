/* The plugin as MariaDB's loader and audit interface meet it, for the versions that the lab cannot run. This file plays the server. */
#include <stdio.h>
#include <string.h>

#include "plugin/server.h"
#include "unit.h"

extern struct plugin plugins[] __asm__("_maria_plugin_declarations_");

struct session {
	char query[64];
};

volatile unsigned long rpl_semi_sync_master_wait_sessions, rpl_semi_sync_master_yes_transactions;

int thd_kill_level(const struct session *session)
{
	(void)session;
	return 0;
}

bool query_replace(struct session *session, const char *text, size_t length)
{
	snprintf(session->query, sizeof(session->query), "%.*s", (int)length, text);
	return false;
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
	} event = {0, 0, 9, "app", 3, "Query", 5, "KILL 7", 6, NULL, 1, 0, 2, 3306, "shop", 4, 1000000};
	struct session session = {""};
	plugins[0].audit->notify(&session, 0, &event);
	assert_string_equal(session.query, "KILL SOFT 7");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(mariadb_10_5_to_13_accept_the_declared_audit_interface),
	    cmocka_unit_test(a_kill_is_softened_in_the_event_of_the_newest_interface),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
