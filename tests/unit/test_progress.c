/* When writes and replicas count as stalled, and which session is named. */
#include "core/election/decide_switchover.h"
#include "core/health/decide_progress.h"
#include "unit.h"

#define TABLE "Waiting for table metadata lock"
#define INSERT "/* shop */ insert into t values (1)"
#define CLIENT(number, its_state, text, age, ...)                                                          \
	{                                                                                                  \
		number, SESSION_OF_CLIENT, "app", "web:4711", its_state, text, .seconds = age, __VA_ARGS__ \
	}
#define SESSIONS(...)                                                                                                               \
	(struct sessions)                                                                                                           \
	{                                                                                                                           \
		.items = (struct session[]){__VA_ARGS__}, .count = sizeof((struct session[]){__VA_ARGS__}) / sizeof(struct session) \
	}

static void assert_head(struct sessions sessions, const char *wanted)
{
	_cleanup_free_ char *head = sessions_head(&sessions, 6);
	assert_string_equal(head ? head : "", wanted);
}

TEST(the_head_of_a_queue_is_no_session_that_waits_itself)
{
	const struct session writer = CLIENT(1, TABLE, INSERT, 6), pooled = CLIENT(2, "", "", 900),
			     report = CLIENT(3, "Sending data", "SELECT 1", 60), reader = CLIENT(4, "", "", 2, .transaction_s = 99),
			     row = CLIENT(5, "update", INSERT, 6, .awaits_row = true);
	assert_head(SESSIONS(writer), "");
	assert_head(SESSIONS(writer, pooled), "2 (app@web)");
	assert_head(SESSIONS(writer, pooled, report, reader, CLIENT(9, "", "", 7)), "9 (app@web, probably)");
	assert_head(SESSIONS(writer, report, CLIENT(9, "Writing to net", "SELECT /*!40001 SQL_NO_CACHE */ *", 1)),
		    "9 (app@web, a dump, probably)");
	assert_head(SESSIONS(writer, pooled, reader, CLIENT(9, TABLE, "ALTER TABLE t", 7)), "4 (app@web, probably)");
	assert_head(SESSIONS(pooled, reader, report, CLIENT(9, "Waiting for table flush", "FLUSH TABLES", 7)), "3 (app@web, probably)");
	assert_head(SESSIONS(CLIENT(7, "", "", 2, .transaction_s = 3), CLIENT(8, "", "", 2), CLIENT(9, TABLE, "ALTER TABLE t", 2)),
		    "7 (app@web, probably)");
	assert_head(SESSIONS(row, pooled, reader), "");
	assert_head(SESSIONS(row, reader, CLIENT(9, "", "", 1, .blocking = BLOCKING_EXCLUSIVE)), "9 (app@web)");
	struct sessions prepared = SESSIONS(row, pooled);
	prepared.prepared_blocks = true;
	assert_head(prepared, HEAD_PREPARED);
}

TEST(a_schema_change_in_a_deadlock_is_named_and_no_bystander)
{
	const struct session has_table = CLIENT(1, "updating", INSERT, 6, .transaction_s = 8, .awaits_row = true),
			     has_row = CLIENT(2, TABLE, INSERT, 6, .transaction_s = 8, .blocking = BLOCKING_EXCLUSIVE),
			     pooled = CLIENT(3, "", "", 900), batch = CLIENT(4, "update", INSERT, 1, .transaction_s = 99),
			     change = CLIENT(9, TABLE, "ALTER TABLE t", 7),
			     listed = CLIENT(9, TABLE, "ALTER TABLE t", 7, .blocking = BLOCKING_EXCLUSIVE);
	assert_head(SESSIONS(has_table, has_row, batch, listed), "9 (app@web, probably)");
	assert_head(SESSIONS(has_table, has_row, change), "9 (app@web)");
	assert_head(SESSIONS(has_table, has_row, pooled, change), "9 (app@web, probably)");
	/* A forgotten transaction has the same queue behind it. */
	assert_head(SESSIONS(has_table, has_row, batch, change), "4 (app@web, probably)");
	assert_head(SESSIONS(has_table, has_row, CLIENT(4, "", "", 99, .blocking = BLOCKING_SHARED), listed), "4 (app@web)");
	assert_head(SESSIONS(CLIENT(1, "updating", INSERT, 2, .transaction_s = 3, .awaits_row = true), has_row, pooled, change),
		    "3 (app@web)");
}

static bool is_stall(struct sessions sessions, bool idle)
{
	const struct pending pending = sessions_pending(&sessions);
	return writes_are_blocked(&(struct facts){0}, &pending, idle);
}

TEST(slow_statements_are_no_stall_and_waiting_ones_are)
{
	const struct session slow = CLIENT(1, "update", INSERT, 60), index = CLIENT(2, "altering table", "ALTER TABLE t", 60),
			     leader = CLIENT(3, "User lock", "SELECT GET_LOCK('a', -1)", 60), locked = CLIENT(4, TABLE, "SELECT 1", 0);
	assert_false(is_stall(SESSIONS(slow, leader, leader), true));
	assert_false(is_stall(SESSIONS(slow, slow, index, index, index, index), false));
	const struct session sleeper = CLIENT(6, "User lock", "DO GET_LOCK('a', -1)", 60);
	assert_false(is_stall(SESSIONS(locked, sleeper, sleeper), true));
	assert_true(is_stall(SESSIONS(locked, locked), false));
	assert_true(is_stall(SESSIONS(CLIENT(7, TABLE, INSERT, 0)), false));
	assert_true(is_stall(SESSIONS(slow, slow), true));
	assert_true(is_stall(SESSIONS(slow, slow, slow, slow), false));
	assert_true(is_stall(SESSIONS(slow, CLIENT(5, "Waiting for something new", INSERT, 2)), false));
}

TEST(a_heartbeat_hides_no_queue_and_a_busy_server_has_none)
{
	assert_true(writes_are_queued(&(struct pending){.overdue = 3}, 1, 1000));
	assert_true(writes_are_queued(&(struct pending){.writes = 4, .barred = 4, .barred_long = 4}, 500, 1000));
	assert_false(writes_are_queued(&(struct pending){.writes = 4, .barred = 4}, 500, 1000));
	assert_false(writes_are_queued(&(struct pending){.overdue = 3}, 500, 1000));
	assert_false(writes_are_queued(&(struct pending){.locked = 64}, 0, 1000));
}

#define REPLICA "local_role=replica server.has_source=yes server.applier=running server.executed=0-1-7 "

static bool is_stalled(const char *line, uint64_t still_ms)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	assert_int_equal(facts_parse(line, GTID_FLAVOUR_MARIADB, &facts, nullptr), 0);
	return decide_distance(&facts, &(struct distance){179, still_ms}).step != STEP_NONE;
}

TEST(a_replica_is_stalled_unless_it_works_or_serves_a_backup)
{
	assert_true(is_stalled(REPLICA "worker=no", STALL_MS));
	assert_false(is_stalled(REPLICA "worker=no", STALL_MS - 1));
	assert_false(is_stalled(REPLICA "grey.still_ms=60000 grey.idle=no", 60000));
	assert_true(is_stalled(REPLICA "grey.still_ms=60000 grey.lock_ms=60000", 60000));
	assert_false(is_stalled(REPLICA "grey.still_ms=60000 grey.lock_ms=60000 grey.own_lock=yes", 60000));
}

static bool gives_back(uint64_t voters, const char *more)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	_cleanup_free_ char *line = str_printf("record=4.1:majority:%llu:n1 local_role=replica %s", (unsigned long long)voters, more);
	const struct config config = {.instance = {.node = (char *)"n2", .notify_promote = (char *)"n2", .clone_max = voters}};
	assert_int_equal(facts_parse(line, GTID_FLAVOUR_MARIADB, &facts, nullptr), 0);
	return why_target_gives_back(&config, &facts) != nullptr;
}

#define BEHIND "n1.role=replica server.has_source=yes server.executed=0-1-7 server.received=0-1-9 "

TEST(a_stalled_target_gives_the_role_back_if_another_node_can_take_it)
{
	assert_true(gives_back(3, "n1.role=replica"));
	assert_false(gives_back(2, "n1.role=replica"));
	assert_false(gives_back(3, "n1.role=recovering"));
	assert_false(gives_back(3, "n1.role=replica server.has_source=no"));
	assert_false(gives_back(3, BEHIND "server.still_ms=100"));
	assert_true(gives_back(2, BEHIND "server.still_ms=2500"));
}

/* Tells whether writes seem to fail after so many looks, 3 s apart, between each two of which the server's counters grow by these numbers. */
static bool after_looks(size_t looks, uint64_t inserts, uint64_t handler_rollbacks, uint64_t rollbacks, uint64_t cache_uses)
{
	struct failing_writes series = {0};
	struct write_counts counts = {700, 9000, 50};
	for (size_t i = 0; i < looks; i++) {
		write_counts_add(&counts, "Com_insert", inserts);
		write_counts_add(&counts, "Handler_rollback", handler_rollbacks);
		write_counts_add(&counts, "Com_rollback", rollbacks);
		write_counts_add(&counts, "Binlog_cache_use", cache_uses);
		failing_writes_add(&series, &counts, 100000 + 3000 * i);
	}
	return writes_seem_to_fail(&series);
}

/* The numbers are those of MariaDB 10.11, MySQL 5.7 and MySQL 8.4 for ten writes. */
TEST(writes_that_end_with_an_error_are_named_and_those_that_only_commit_nothing_are_not)
{
	assert_true(after_looks(4, 10, 10, 0, 0));
	assert_true(after_looks(4, 10, 20, 10, 0));   /* in transactions */
	assert_false(after_looks(3, 10, 10, 0, 0));   /* not for long enough */
	assert_false(after_looks(9, 10, 0, 0, 0));    /* they find no row, or belong to one long transaction */
	assert_false(after_looks(9, 10, 10, 10, 0));  /* the same, beside a pool that rolls back after each read */
	assert_false(after_looks(9, 10, 20, 10, 10)); /* they succeed, and the client rolls back */
	assert_false(after_looks(9, 0, 10, 0, 0));    /* only reads fail */
}

TEST(a_series_of_failed_writes_outlasts_a_short_pause_and_ends_with_a_write_that_succeeds)
{
	const struct failing_writes failing = {{5, 5, 0}, .looked_ms = 110000, .failed = 5, .first_ms = 100000, .last_ms = 110000};
	static const struct {
		struct write_counts counts;
		uint64_t now_ms, failed;
	} rows[] = {{{5, 5, 0}, 113000, 5}, {{6, 6, 0}, 113000, 6}, {{6, 5, 0}, 113000, 0}, {{6, 6, 0}, 130000, 0}, {{1, 1, 0}, 113000, 0}};
	for (size_t i = 0; i < countof(rows); i++) {
		struct failing_writes series = failing;
		failing_writes_add(&series, &rows[i].counts, rows[i].now_ms);
		assert_int_equal(series.failed, rows[i].failed);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_head_of_a_queue_is_no_session_that_waits_itself),
	    cmocka_unit_test(a_schema_change_in_a_deadlock_is_named_and_no_bystander),
	    cmocka_unit_test(slow_statements_are_no_stall_and_waiting_ones_are),
	    cmocka_unit_test(writes_that_end_with_an_error_are_named_and_those_that_only_commit_nothing_are_not),
	    cmocka_unit_test(a_series_of_failed_writes_outlasts_a_short_pause_and_ends_with_a_write_that_succeeds),
	    cmocka_unit_test(a_heartbeat_hides_no_queue_and_a_busy_server_has_none),
	    cmocka_unit_test(a_replica_is_stalled_unless_it_works_or_serves_a_backup),
	    cmocka_unit_test(a_stalled_target_gives_the_role_back_if_another_node_can_take_it),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
