/* What `systole find` takes for one mistake, and when it offers none. */
#include <stdio.h>

#include "cli/find/ranking.h"
#include "unit.h"

enum {
	NOON = 1800000000,
	HOUR = 3600
};

static struct collection found;
static struct ranking ranking;
static uint64_t transactions;

/* Adds a transaction of a table in the schema shop, and returns its number. It is wanted unless the table's name begins with "other". */
static uint64_t logged(uint64_t after_s, uint32_t session, enum effect_kind kind, const char *table, uint64_t rows)
{
	struct table_change change = {
	    .effect = {.kind = kind, .table = {kind == EFFECT_INSERT ? nullptr : str_dup("shop"), str_dup(table)}},
	    .rows = rows,
	    .time_s = NOON + after_s,
	    .history = 1,
	    .offset = ++transactions,
	    .session = session,
	    .is_wanted = !table || !str_starts(table, "other")};
	snprintf(change.gtid, sizeof(change.gtid), "0-1-%llu", (unsigned long long)transactions);
	collection_add(&found, change);
	return transactions;
}

/* Adds what a dump does for one table. Returns the number of its DROP. */
static uint64_t loaded(uint64_t after_s, uint64_t takes_s, uint32_t session, const char *table)
{
	uint64_t drop = logged(after_s, session, EFFECT_DROP_TABLE, table, 0);
	logged(after_s, session, EFFECT_CREATE, table, 0);
	logged(after_s + takes_s, session, EFFECT_INSERT, nullptr, 0);
	return drop;
}

static enum doubt ranked(uint64_t from_s)
{
	ranking_make(&found, from_s, &ranking);
	return ranking.doubt;
}

static void expect_offered(uint64_t first, size_t statements)
{
	assert_int_equal(ranked(0), DOUBT_NONE);
	assert_int_equal(ranking.shown[0].first->offset, first);
	assert_int_equal(ranking.shown[0].statements, statements);
}

static int forget(void **)
{
	collection_clear(&found);
	found = (struct collection){0};
	return 0;
}

TEST(a_dump_is_one_series_however_long_its_tables_take)
{
	logged(0, 3, EFFECT_TRUNCATE, "log", 0);
	uint64_t first = loaded(HOUR, HOUR, 7, "a");
	loaded(2 * HOUR, 5, 7, "b");
	loaded(2 * HOUR + 5, HOUR, 7, "c");
	expect_offered(first, 3);
	assert_int_equal(ranking.count, 2);
}

TEST(a_loop_of_sessions_is_one_series)
{
	uint64_t first = loaded(0, HOUR, 7, "a");
	loaded(HOUR + 2, 1, 8, "b");
	expect_offered(first, 2);
}

TEST(a_series_begins_with_a_table_that_was_not_asked_for)
{
	uint64_t first = loaded(0, 1, 7, "other"), own = loaded(1, 1, 7, "a");
	expect_offered(first, 2);
	assert_int_equal(ranking.shown[0].wanted[0]->offset, own);
	assert_int_equal(ranking.shown[0].wanted_count, 1);
}

TEST(batches_are_one_series_beside_the_applications_small_changes)
{
	uint64_t first = transactions + 1;
	for (uint64_t second = 0; second < 50; second++) {
		logged(second, 0, EFFECT_DELETE, "a", 1000);
		logged(second, 0, EFFECT_DELETE, "a", 1);
	}
	expect_offered(first, 50);
	assert_int_equal(ranking.unlisted, 50 - (CHANGES_SHOWN - 1));
}

TEST(a_huge_change_does_not_join_the_applications_large_ones)
{
	for (uint64_t second = 0; second < 50; second++)
		logged(second, 0, EFFECT_UPDATE, "a", 150);
	uint64_t huge = logged(50, 0, EFFECT_UPDATE, "a", 100000);
	assert_int_equal(ranked(0), DOUBT_TOGETHER);
	assert_int_equal(ranking.shown[0].first->offset, huge);
}

TEST(a_dump_that_mends_a_dropped_schema_is_not_the_mistake)
{
	uint64_t first = logged(0, 3, EFFECT_DROP_SCHEMA, nullptr, 0);
	loaded(HOUR, 1, 7, "a");
	loaded(HOUR + 1, 1, 7, "b");
	expect_offered(first, 1);
	assert_int_equal(ranking.count, 1);
}

TEST(nothing_is_offered_shortly_after_another_change)
{
	logged(0, 3, EFFECT_DROP_COLUMN, "a", 0);
	logged(100, 4, EFFECT_DROP_TABLE, "b", 0);
	assert_int_equal(ranked(0), DOUBT_TOGETHER);
}

TEST(nothing_is_offered_after_a_long_pause_of_one_session)
{
	logged(0, 7, EFFECT_DROP_TABLE, "a", 0);
	logged(0, 7, EFFECT_CREATE, "a", 0);
	logged(HOUR, 7, EFFECT_DROP_TABLE, "b", 0);
	assert_int_equal(ranked(0), DOUBT_TOGETHER);
}

TEST(nothing_is_offered_after_several_tries_to_load_a_dump)
{
	for (uint32_t try = 0; try < 4; try++)
		loaded(UINT64_C(30) * try, 1, 7 + try, "a");
	assert_int_equal(ranked(0), DOUBT_TOGETHER);
}

TEST(a_job_that_empties_a_cache_raises_no_doubt)
{
	for (uint32_t minute = 0; minute < 5; minute++)
		logged(UINT64_C(60) * minute, 10 + minute, EFFECT_TRUNCATE, "cache", 0);
	expect_offered(logged(250, 3, EFFECT_DROP_TABLE, "a", 0), 1);
}

TEST(nothing_is_offered_if_the_search_begins_inside_a_series)
{
	logged(0, 7, EFFECT_TRUNCATE, "a", 0);
	assert_int_equal(ranked(NOON - 5), DOUBT_BEGINNING);
	assert_int_equal(ranked(NOON - HOUR), DOUBT_NONE);
	logged(HOUR, 8, EFFECT_INSERT, nullptr, 0);
	loaded(HOUR, 1, 8, "b");
	assert_int_equal(ranked(NOON - HOUR), DOUBT_BEGINNING);
}

TEST(nothing_is_offered_if_the_beginning_of_a_series_had_no_room)
{
	enum {
		MANY = 25000
	};
	for (uint64_t second = 0; second < MANY; second++)
		logged(second, 0, EFFECT_DELETE, "a", 1000);
	assert_int_equal(ranked(0), DOUBT_BEGINNING);
	assert_int_equal(ranking.unlisted + ranking.shown[0].wanted_count, MANY);
	forget(nullptr);
	for (uint64_t second = 0; second < MANY; second++)
		logged(second, 7, EFFECT_TRUNCATE, "a", 0);
	assert_int_equal(ranked(0), DOUBT_BEGINNING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(a_dump_is_one_series_however_long_its_tables_take, forget),
	    cmocka_unit_test_teardown(a_loop_of_sessions_is_one_series, forget),
	    cmocka_unit_test_teardown(a_series_begins_with_a_table_that_was_not_asked_for, forget),
	    cmocka_unit_test_teardown(batches_are_one_series_beside_the_applications_small_changes, forget),
	    cmocka_unit_test_teardown(a_huge_change_does_not_join_the_applications_large_ones, forget),
	    cmocka_unit_test_teardown(a_dump_that_mends_a_dropped_schema_is_not_the_mistake, forget),
	    cmocka_unit_test_teardown(nothing_is_offered_shortly_after_another_change, forget),
	    cmocka_unit_test_teardown(nothing_is_offered_after_a_long_pause_of_one_session, forget),
	    cmocka_unit_test_teardown(nothing_is_offered_after_several_tries_to_load_a_dump, forget),
	    cmocka_unit_test_teardown(a_job_that_empties_a_cache_raises_no_doubt, forget),
	    cmocka_unit_test_teardown(nothing_is_offered_if_the_search_begins_inside_a_series, forget),
	    cmocka_unit_test_teardown(nothing_is_offered_if_the_beginning_of_a_series_had_no_room, forget),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
