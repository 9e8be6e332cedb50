/* What a look at the server takes away while no monitor runs. */
#include "core/facts/verdict.h"
#include "core/health/decide_progress.h"
#include "core/replica/decide_watch.h"
#include "unit.h"

#define PRIMARY "local_role=primary server.writable=yes server.source_on=yes server.wait_count=1 server.waiting_known=yes "
#define REPLICA "local_role=replica server.has_source=yes server.executed=0-1-9 "
#define FOLLOWS REPLICA "server.receiver=running server.applier=running "
#define NOW_MS 1000000

/* Judges these facts with a max_lag of 10 s. */
static struct watch_result judge(const char *line, const struct watch_result *before, uint64_t now_ms)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	struct error err = {0};
	if (facts_parse(line, GTID_FLAVOUR_MARIADB, &facts, &err))
		fail_msg("%s: %s", line, err.sentence);
	return decide_watch(&(struct config){.max_lag_ms = 10000}, &facts, before, now_ms);
}

TEST(each_fault_is_named_and_takes_its_rights)
{
	static const struct {
		const char *facts;
		uint64_t unwell_ms; /* since a look last found the server well */
		const char *result; /* writes, reads, the fault */
	} rows[] = {
	    {PRIMARY "server.clients=1", 60000, "yes yes "},
	    {PRIMARY "server.clients=0", STALL_MS - 1, "yes yes "},
	    {PRIMARY "server.clients=0", STALL_MS, "no no commits are blocked: 0 of 1 semi-sync replicas are connected"},
	    {PRIMARY "server.clients=2 stuck=yes", 0, "no no commits are blocked: the connected replicas do not acknowledge"},
	    {"local_role=primary server.writable=yes server.source_on=no server.wait_count=1 server.waiting_known=yes", 60000, "yes yes "},
	    {"local_role=primary server.writable=no server.source_on=no server.waiting_known=yes", 0, "no yes the primary is read-only"},
	    {"local_role=primary server.writable=yes server.source_on=yes", 0, "unknown unknown "},
	    {FOLLOWS "server.received=0-1-9", 60000, "no yes "},
	    {FOLLOWS "server.received=0-1-10", 10000, "no yes "},
	    {FOLLOWS "server.received=0-1-10", 11000, "no no replication lag is 11 s"},
	    {FOLLOWS "server.received=0-1-10 server.lag_s=11", 0, "no no replication lag is 11 s"},
	    {FOLLOWS "server.received=0-1-9 server.delay_s=3600", 0, "no no replication lag is 3600 s"},
	    {FOLLOWS "server.received=0-1-9 server.filter=x", 0, "no no " HAS_A_FILTER},
	    {FOLLOWS "server.received=0-1-9 gap=x", 0, "no no replication has passed over transactions or rows"},
	    {FOLLOWS "written_here=yes", 0, "no no this replica has executed transactions that it has not received"},
	    {REPLICA "server.received=0-1-9 server.receiver=connecting server.applier=running", 10000, "no yes "},
	    {REPLICA "server.received=0-1-9 server.receiver=stopped server.applier=running", 11000,
	     "no no not connected to the primary for 11 s"},
	    {REPLICA "server.receiver=running server.applier=stopped", 0, "no no replication is stopped"},
	    {REPLICA "server.applier=stopped server.applier_error=x", 0, "no no replication stopped with an error"},
	    {"local_role=replica server.executed=0-1-9", 0, "unknown unknown "},
	    {"server.writable=yes", 0, "unknown unknown "},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		const struct watch_result before = {.well_ms = NOW_MS - rows[i].unwell_ms, .executed = 9};
		const struct watch_result result = judge(rows[i].facts, &before, NOW_MS);
		_cleanup_free_ char *found = str_printf("%s %s %s", tri_name(result.writes), tri_name(result.reads), result.fault);
		if (!str_equal(found, rows[i].result))
			fail_msg("%s: %s", rows[i].facts, found);
	}
}

TEST(a_replica_that_advances_keeps_serving_and_one_that_was_refused_returns_below_half_of_max_lag)
{
	const struct watch_result advanced = {.reads = TRI_YES, .executed = 8}, refused = {.reads = TRI_NO, .executed = 8};
	assert_int_equal(judge(FOLLOWS "server.received=0-1-99 server.lag_s=6", &advanced, NOW_MS).reads, TRI_YES);
	assert_int_equal(judge(FOLLOWS "server.received=0-1-99 server.lag_s=6", &refused, NOW_MS).reads, TRI_NO);
	assert_int_equal(judge(FOLLOWS "server.received=0-1-99 server.lag_s=5", &refused, NOW_MS).reads, TRI_YES);
}

TEST(only_a_primary_with_enough_semi_sync_replicas_is_followed)
{
	const struct watch_result before = {.well_ms = NOW_MS};
	assert_true(judge(PRIMARY "server.clients=1", &before, NOW_MS).followed);
	assert_false(judge(PRIMARY "server.clients=0", &before, NOW_MS).followed);
	assert_false(
	    judge("local_role=primary server.writable=yes server.source_on=no server.waiting_known=yes", &before, NOW_MS).followed);
}

TEST(a_result_is_read_as_it_was_written_and_anything_else_allows_nothing)
{
	const struct watch_result written = {ROLE_PRIMARY, TRI_NO, TRI_YES, "the primary is read-only", true, 5, 7};
	_cleanup_free_ char *text = watch_result_format(&written);
	const struct watch_result read = watch_result_parse(text);
	assert_true(read.role == ROLE_PRIMARY && read.writes == TRI_NO && read.reads == TRI_YES && read.well_ms == 5 && read.executed == 7);
	assert_true(read.followed);
	assert_string_equal(read.fault, written.fault);
	const char *const others[] = {nullptr, "", "\n", "role=primary reads=yes", "reads=yes reads=yes\n", "reads=perhaps\n"};
	for (size_t i = 0; i < countof(others); i++)
		assert_int_equal(watch_result_parse(others[i]).reads, TRI_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_fault_is_named_and_takes_its_rights),
	    cmocka_unit_test(a_replica_that_advances_keeps_serving_and_one_that_was_refused_returns_below_half_of_max_lag),
	    cmocka_unit_test(only_a_primary_with_enough_semi_sync_replicas_is_followed),
	    cmocka_unit_test(a_result_is_read_as_it_was_written_and_anything_else_allows_nothing),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
