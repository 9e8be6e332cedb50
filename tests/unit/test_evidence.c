/* Which rebuilds keep the old data, and how a node tells of that. */
#include "core/facts/generation.h"
#include "core/replica/divergence.h"
#include "core/report/evidence.h"
#include "unit.h"

#define DAMAGED "/var/lib/mysql/.systole-damaged"
#define STAMP "20261222T030712Z"

TEST(old_data_is_kept_unless_the_cause_shows_that_the_replica_only_lacks_something)
{
	static const struct {
		const char *error, *gap;
		bool errant, spoilt, receives, kept;
	} cases[] = {
	    {"error 1062: Could not execute Write_rows event on table a.b", .kept = true},
	    {"error 1032: Could not execute Update_rows event on table a.b", .errant = true, .kept = true},
	    {"error 1452: Cannot add or update a child row", .kept = true},
	    {"error 1590: The incident LOST_EVENTS occurred on the master", .kept = true},
	    {"error 19500: of a later server", .kept = true},
	    {"error 1590: a transaction was applied only in part, after error 1062: Duplicate entry", .kept = true},
	    {"error 1950: its binary log counts a transaction that could not be written, after error 1032: not found", .kept = true},
	    {"error 1950: An attempt was made to binlog GTID 0-1-5", .errant = true, .receives = true, .kept = false},
	    {"error 1440: XAER_DUPID", .receives = true, .kept = false},
	    {.errant = true, .receives = true, .kept = false},
	    {.spoilt = true, .kept = true},
	    {.spoilt = true, .gap = "a filter", .kept = false},
	    {.receives = true, .kept = true}, /* the primary has transactions that it never logged */
	    {.kept = false},		      /* the primary has purged its logs */
	};
	for (size_t i = 0; i < countof(cases); i++) {
		struct facts facts = {.gap = (char *)cases[i].gap, .generation = cases[i].spoilt ? GENERATION_SPOILT : 0};
		facts.server.applier_error = (char *)cases[i].error;
		facts.server.user_data = TRI_YES;
		facts.server.receiver = cases[i].receives ? THREAD_RUNNING : THREAD_STOPPED;
		if (divergence_may_hide_rows(&facts, cases[i].errant) != cases[i].kept)
			fail_msg("case %zu", i);
	}
	/* It has stopped at a row, was restarted, and the primary has purged its logs meanwhile. */
	const struct facts restarted = {.differing_row_until = 21, .server.receiver = THREAD_STOPPED};
	assert_true(divergence_may_hide_rows(&restarted, false));
}

TEST(only_a_write_on_a_replica_is_a_local_one)
{
	_cleanup_gtid_ struct gtid_set *executed = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-3-50");
	struct facts facts = {.server = {.executed = executed, .server_id = 3, .has_source = TRI_YES}};
	assert_true(divergence_is_local_write(&facts, "0-3-50"));
	assert_false(divergence_is_local_write(&facts, "3-13-3")); /* from an old primary */
	facts.server.has_source = TRI_NO;
	assert_false(divergence_is_local_write(&facts, "0-3-50")); /* as the primary */
}

TEST(the_summary_of_an_error_has_the_table_and_no_values)
{
	static const char *const cases[][2] = {
	    {"error 1062: Could not execute Write_rows_v1 event on table shop.orders; Duplicate entry '45' for key 'PRIMARY'",
	     "error 1062: Could not execute Write_rows_v1 event on table shop.orders"},
	    {"error 1062: Error 'Duplicate entry 'ann' for key 'PRIMARY'' on query. Default database: ''. Query: 'INSERT INTO a.b VALUES "
	     "('ann')'",
	     "error 1062: Duplicate entry in INSERT INTO a.b"},
	    {"error 1054: Error 'Unknown column 'c'' on query. Default database: 'a'. Query: 'update b set c=' on table x;''",
	     "error 1054: Unknown column 'c' in update b"},
	    {"error 1146: Error 'Table 'a.b' doesn't exist' on query. Default da", "error 1146: Table 'a.b' doesn't exist"},
	    {"error 1950: out of order", "error 1950: out of order"},
	};
	for (size_t i = 0; i < countof(cases); i++) {
		_cleanup_free_ char *summary = divergence_error_summary(cases[i][0]);
		assert_string_equal(summary, cases[i][1]);
	}
}

TEST(the_newest_rebuilds_stay_whatever_their_causes_contain)
{
	_cleanup_free_ char *list = nullptr;
	for (unsigned int i = 0; i < EVIDENCE_ITEMS_MAX + 3; i++) {
		_cleanup_free_ char *before = list, *cause = str_printf("cause %u|of\nlines", i);
		list = evidence_rebuild_add(before, STAMP, i % 2 ? "node1" : nullptr, cause);
	}
	_cleanup_(rebuilds_clear) struct rebuilds rebuilds = evidence_rebuilds(list);
	assert_int_equal(rebuilds.count, EVIDENCE_ITEMS_MAX);
	assert_string_equal(rebuilds.items[0].stamp, STAMP);
	assert_string_equal(rebuilds.items[0].cause, "cause 3?of lines");
	assert_string_equal(rebuilds.items[0].rival, "node1");
	assert_null(rebuilds.items[1].rival);
}

TEST(nobody_is_told_to_remove_a_path_that_systole_has_not_made)
{
	_cleanup_(kept_list_clear) struct kept_list list =
	    evidence_kept("1 /var/lib/mysql|2 " DAMAGED "|3 " DAMAGED "/|4 " DAMAGED "/..|5 " DAMAGED "/a b|6 .systole-damaged/a|?||7|"
			  "8 " DAMAGED "/" STAMP "|9 /var/lib/systole/db/set-aside-" STAMP);
	_cleanup_(rebuilds_clear) struct rebuilds rebuilds = evidence_rebuilds("2026|" STAMP " node1|" STAMP " - a cause");
	assert_int_equal(list.count, 2);
	assert_int_equal(list.items[0].kind, KEPT_DATA);
	assert_int_equal(list.items[0].bytes, 8);
	assert_int_equal(list.items[1].kind, KEPT_TRANSACTIONS);
	assert_int_equal(rebuilds.count, 1);
	assert_ptr_equal(evidence_rebuild_of(&rebuilds, &list.items[0]), rebuilds.items);
	assert_null(evidence_rebuild_of(&rebuilds, &list.items[1]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(old_data_is_kept_unless_the_cause_shows_that_the_replica_only_lacks_something),
	    cmocka_unit_test(only_a_write_on_a_replica_is_a_local_one),
	    cmocka_unit_test(the_summary_of_an_error_has_the_table_and_no_values),
	    cmocka_unit_test(the_newest_rebuilds_stay_whatever_their_causes_contain),
	    cmocka_unit_test(nobody_is_told_to_remove_a_path_that_systole_has_not_made),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
