/* The results of comparisons: what they keep, whom they bar, when a pass is due, and what the warmer is told. */
#include "core/compare/compared_reads.h"
#include "core/compare/decide_drift.h"
#include "core/compare/decide_pace.h"
#include "core/compare/results.h"
#include "unit.h"

#define NOW 1800000000ull
#define CHECKED (NOW + 1) /* when the pages were */
#define BOTH "b c"
#define _cleanup_results_ _cleanup_(results_clear)

static const char *const replicas[] = {"b", "c"};

/* Returns the results of a cluster with the primary a, at the beginning of its first pass. */
static struct compare_results begun(void)
{
	struct compare_results results = {0};
	results_data_set(&results, "a", 1);
	results_data_set(&results, "b", 2);
	results_data_set(&results, "c", 3);
	results_reference_set(&results, "a", NOW);
	results_pass_begin(&results, replicas, 2, NOW);
	return results;
}

/* Adds a step. A letter for each of the two names: = equal, r rows differ, d the definition does, l it lags, k the table is locked,
 * e another engine. */
static bool chunk_of(struct compare_results *results, const char *const *names, const char *table, const char *letters, bool is_last,
		     uint64_t at)
{
	struct compare_finding findings[2] = {0};
	for (size_t i = 0; i < 2; i++) {
		if (letters[i] == '=')
			findings[i].outcome = COMPARE_EQUAL;
		else if (letters[i] == 'r')
			findings[i].outcome = COMPARE_ROWS_DIFFER;
		else if (letters[i] == 'd')
			findings[i].outcome = COMPARE_DEFINITION_DIFFERS;
		else if (letters[i] == 'k')
			findings[i].cause = UNCOMPARED_LOCKED;
		else
			findings[i].cause = letters[i] == 'l' ? UNCOMPARED_LAG : UNCOMPARED_ENGINE;
	}
	const struct compare_step step = {.schema = (char *)"shop",
					  .table = (char *)table,
					  .table_ended = is_last,
					  .findings = findings,
					  .finding_count = 2,
					  .next = {(char *)"shop", (char *)table, (char *)"a key"}};
	return results_step_add(results, &step, names, at);
}

static bool table(struct compare_results *results, const char *name, const char *letters, uint64_t at)
{
	return chunk_of(results, replicas, name, letters, true, at);
}

/* Returns results after one pass that has found all equal, at the beginning of the next. */
static struct compare_results once_equal(void)
{
	struct compare_results results = begun();
	table(&results, "t", "==", NOW);
	results_pass_end(&results, NOW + 1);
	results_pass_begin(&results, replicas, 2, NOW + 10);
	return results;
}

TEST(nodes_are_equal_only_after_a_whole_pass_in_which_they_took_part)
{
	_cleanup_results_ struct compare_results results = begun();
	table(&results, "t", "=l", NOW);
	table(&results, "u", "e=", NOW);
	assert_int_equal(results_equal_at(&results, "b"), 0);
	results_pass_end(&results, NOW + 5);
	assert_int_equal(results_equal_at(&results, "b"), NOW + 5);
	assert_int_equal(results_equal_at(&results, "c"), 0);
	assert_int_equal(results_node(&results, "c")->why_not, UNCOMPARED_LAG);
	assert_int_equal(results.last.tables, 2);
	assert_int_equal(results.last.omitted, 1);
	assert_string_equal(results.last.example.table, "u");
}

TEST(a_pass_that_has_compared_nobody_does_not_count)
{
	_cleanup_results_ struct compare_results results = begun();
	table(&results, "t", "ll", NOW);
	results_pass_end(&results, NOW + 5);
	assert_int_equal(results.last.ended_at, 0);
	assert_int_equal(results_equal_at(&results, "a"), 0);
	assert_false(pass_is_due(&results, replicas, 2, CHECKED, NOW + 60));
	assert_true(pass_is_due(&results, replicas, 2, CHECKED, NOW + 5 + PASS_RETRY_S));
}

TEST(a_replica_that_alone_differs_is_barred_if_the_other_can_be_promoted)
{
	_cleanup_results_ struct compare_results results = once_equal();
	assert_true(table(&results, "t", "r=", NOW + 11));
	assert_non_null(drift_find(&results, "b", BOTH));
	assert_null(drift_find(&results, "c", BOTH));
	assert_null(drift_find(&results, "b", "b"));
	assert_true(results_admit_donor(&results, "c"));
	assert_false(results_admit_donor(&results, "b"));
	assert_false(results_admit_donor(&results, "of an older release"));
	assert_int_equal(results_equal_at(&results, "b"), 0);
}

TEST(nobody_is_barred_unless_another_replica_was_equal_at_that_place)
{
	static const char *const cases[] = {"rr", "rl", "re", "rd"};
	for (size_t i = 0; i < countof(cases); i++) {
		_cleanup_results_ struct compare_results results = once_equal();
		table(&results, "t", cases[i], NOW + 11);
		assert_true(results_differs(&results, "b"));
		assert_null(drift_find(&results, "b", BOTH));
		assert_null(drift_find(&results, "c", BOTH));
	}
}

TEST(in_a_first_pass_nobody_is_barred_before_its_end)
{
	_cleanup_results_ struct compare_results one = begun(), both = begun();
	table(&one, "t", "r=", NOW);
	assert_null(drift_find(&one, "b", BOTH));
	results_pass_end(&one, NOW + 1);
	assert_non_null(drift_find(&one, "b", BOTH));

	table(&both, "t", "r=", NOW);
	table(&both, "u", "=r", NOW);
	results_pass_end(&both, NOW + 1);
	assert_null(drift_find(&both, "b", BOTH));
	assert_null(drift_find(&both, "c", BOTH));
}

TEST(a_definition_bars_only_when_it_still_differs_the_next_day)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "d=", NOW + 11);
	assert_true(results_differs(&results, "b"));
	assert_null(drift_find(&results, "b", BOTH));
	table(&results, "t", "d=", NOW + 11 + DEFINITION_GRACE_S);
	assert_non_null(drift_find(&results, "b", BOTH));
}

TEST(a_difference_ends_only_when_the_whole_table_is_equal_or_gone)
{
	_cleanup_results_ struct compare_results results = once_equal();
	chunk_of(&results, replicas, "t", "r=", false, NOW + 11);
	chunk_of(&results, replicas, "t", "==", true, NOW + 12);
	table(&results, "gone", "=r", NOW + 12);
	results_pass_end(&results, NOW + 13);
	assert_true(results_differs(&results, "b"));

	results_pass_begin(&results, replicas, 2, NOW + 20);
	table(&results, "t", "e=", NOW + 21);
	results_pass_end(&results, NOW + 22);
	assert_true(results_differs(&results, "b"));
	assert_false(results_differs(&results, "c"));

	results_pass_begin(&results, replicas, 2, NOW + 30);
	assert_true(table(&results, "t", "==", NOW + 31));
	assert_false(results_differs(&results, "b"));
}

TEST(a_node_differs_also_in_tables_for_which_the_list_has_no_room)
{
	_cleanup_results_ struct compare_results results = once_equal();
	for (uint64_t round = 0; round < 2; round++)
		for (int i = 0; i <= NODE_DIFFERENCES_MAX - (int)round; i++) {
			_cleanup_free_ char *name = str_printf("t%d", i);
			table(&results, name, round ? "==" : "r=", NOW + 11);
		}
	assert_null(results_difference(&results, "b"));
	assert_true(results_differs(&results, "b"));
}

TEST(what_was_found_of_replaced_data_is_forgotten_and_the_copy_is_compared_first)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "r=", NOW + 11);
	assert_false(pass_is_due(&results, replicas, 2, CHECKED, NOW + 12));
	results_data_set(&results, "b", 99);
	assert_null(drift_find(&results, "b", BOTH));
	assert_int_equal(results_equal_at(&results, "b"), 0);
	assert_false(pass_is_due(&results, replicas + 1, 1, CHECKED, NOW + 12));
	assert_true(pass_is_due(&results, replicas, 2, CHECKED, NOW + 12));
}

TEST(a_pass_is_due_once_a_day_after_a_new_check_of_the_pages_and_after_the_clock_was_set_back)
{
	_cleanup_results_ struct compare_results results = begun();
	results_pass_end(&results, NOW + 1);
	assert_false(pass_is_due(&results, replicas, 2, CHECKED, NOW + PASS_INTERVAL_S - 1));
	assert_true(pass_is_due(&results, replicas, 2, CHECKED, NOW + PASS_INTERVAL_S));
	assert_false(pass_is_due(&results, replicas, 2, NOW - 1, NOW + PASS_INTERVAL_S));
	assert_true(pass_is_due(&results, replicas, 2, CHECKED, NOW - PASS_INTERVAL_S));
	assert_false(pass_is_due(&results, replicas, 0, CHECKED, NOW + PASS_INTERVAL_S));
}

TEST(a_new_primary_goes_on_with_the_pass_and_proves_a_difference_again)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "r=", NOW + 11);
	results_reference_set(&results, "c", NOW + 12);
	assert_int_equal(results.running.began_at, NOW + 10);
	assert_string_equal(results.next.table, "t");
	assert_null(results.next.key);
	assert_int_equal(results_participants(&results), 2);
	assert_true(results_differs(&results, "b"));
	assert_null(drift_find(&results, "b", "a b"));
}

TEST(a_new_primary_that_was_left_out_begins_the_pass_again)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "=l", NOW + 11);
	results_reference_set(&results, "c", NOW + 12);
	assert_int_equal(results.running.began_at, 0);
}

TEST(when_a_node_that_differs_is_promoted_the_former_primary_differs_and_nobody_is_equal)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "r=", NOW + 11);
	results_reference_set(&results, "b", NOW + 12);
	assert_true(results_differs(&results, "a"));
	assert_false(results_differs(&results, "b"));
	assert_true(results_differs(&results, "c"));
	assert_null(drift_find(&results, "a", "a c"));
	assert_true(pass_is_due(&results, replicas + 1, 1, CHECKED, NOW + 13));
}

/* Makes b the reference, and runs a pass over a and c with these letters for the table t. */
static void pass_under_b(struct compare_results *results, const char *letters, uint64_t at)
{
	static const char *const others[] = {"a", "c"};
	results_reference_set(results, "b", at);
	results_pass_begin(results, others, 2, at);
	chunk_of(results, others, "t", letters, true, at);
	results_pass_end(results, at + 1);
}

TEST(a_former_primary_is_barred_only_after_it_has_once_matched_the_new_one)
{
	/* What was known before the change: a dispute; a dispute of which the successor was left out; nothing. */
	static const char *const cases[] = {"rr", "lr", "=="};
	for (size_t i = 0; i < countof(cases); i++) {
		_cleanup_results_ struct compare_results results = once_equal();
		table(&results, "t", cases[i], NOW + 11);
		pass_under_b(&results, "r=", NOW + 20);
		pass_under_b(&results, "r=", NOW + 30);
		assert_null(drift_find(&results, "a", "a c"));
		assert_true(results_are_contested(&results));
		assert_int_equal(results_node(&results, "a")->is_disputed, i < 2);
		assert_false(results_node(&results, "c")->is_disputed);
		pass_under_b(&results, "==", NOW + 40);
		pass_under_b(&results, "r=", NOW + 50);
		assert_non_null(drift_find(&results, "a", "a c"));
	}
}

TEST(a_node_knows_from_its_old_copy_that_a_failover_has_turned_its_dispute)
{
	_cleanup_results_ struct compare_results results = once_equal();
	struct peer_facts primary = {.name = (char *)"b", .role = ROLE_PRIMARY};
	struct facts facts = {.peers = &primary, .peer_count = 1};
	table(&results, "t", "rr", NOW + 11);
	results_facts_set(&results, "a", 1, &facts);
	assert_true(facts.differs == TRI_YES && facts.dispute_turned == TRI_YES);
	assert_true(results_differs(&results, "c"));
	results_facts_set(&results, "a", 99, &facts);
	assert_true(facts.differs == TRI_NO && facts.dispute_turned == TRI_NO);
}

TEST(a_pass_that_has_left_a_table_out_does_not_end_a_dispute)
{
	static const char *const others[] = {"a", "c"};
	static const char *const passes[] = {"kk", "ee"};
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "t", "lr", NOW + 11);
	results_reference_set(&results, "b", NOW + 20);
	for (size_t i = 0; i < countof(passes); i++) {
		assert_true(results_node(&results, "a")->is_disputed);
		results_pass_begin(&results, others, 2, NOW + 30 + 10 * i);
		chunk_of(&results, others, "t", passes[i], true, NOW + 30 + 10 * i);
		results_pass_end(&results, NOW + 31 + 10 * i);
	}
	assert_false(results_node(&results, "a")->is_disputed);
}

static struct compare_results copy_of(const struct compare_results *results)
{
	_cleanup_free_ char *text = results_format(results);
	struct compare_results copy = {0};
	assert_true(results_parse(text, &copy));
	return copy;
}

TEST(the_command_adds_and_ends_differences_and_leaves_those_found_meanwhile)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "mended", "r=", NOW + 11);
	_cleanup_results_ struct compare_results by_hand = copy_of(&results);
	table(&results, "meanwhile", "=r", NOW + 21);
	results_pass_begin(&by_hand, replicas, 2, NOW + 20);
	table(&by_hand, "mended", "==", NOW + 22);
	results_merge(&results, &by_hand, NOW + 20);
	assert_false(results_differs(&results, "b"));
	assert_true(results_differs(&results, "c"));
	assert_int_equal(results_equal_at(&results, "b"), NOW + 1);

	table(&by_hand, "new", "r=", NOW + 23);
	results_pass_end(&by_hand, NOW + 24);
	results_merge(&results, &by_hand, NOW + 20);
	assert_string_equal(results_difference(&results, "b")->table.table, "new");
	assert_int_equal(results.last.ended_at, NOW + 24);
	assert_int_equal(results.running.began_at, NOW + 10);
}

TEST(the_newer_results_win_and_keep_the_running_pass)
{
	_cleanup_results_ struct compare_results own = once_equal(), newest = {0};
	own.serial = 5;
	_cleanup_free_ char *older = results_format(&own);
	own.serial = 6;
	_cleanup_free_ char *newer = results_format(&own);
	results_take_newer(&newest, newer);
	results_take_newer(&newest, older);
	results_take_newer(&newest, "serial=7");
	results_take_newer(&newest, nullptr);
	assert_int_equal(newest.serial, 6);
	table(&own, "u", "=l", NOW + 11);
	results_running_take(&newest, &own);
	_cleanup_free_ char *wanted = results_format(&own), *taken = results_format(&newest);
	assert_string_equal(taken, wanted);
}

/* Tells whether a node differs by two copies of the results, and expects that their order does not matter. */
static bool differs_by_both(struct compare_results *older, struct compare_results *newer, const char *name)
{
	_cleanup_results_ struct compare_results one = {0}, other = {0};
	older->serial = 5;
	newer->serial = 9;
	_cleanup_free_ char *old_text = results_format(older), *new_text = results_format(newer);
	results_take_newer(&one, old_text);
	results_take_newer(&one, new_text);
	results_take_newer(&other, new_text);
	results_take_newer(&other, old_text);
	assert_int_equal(results_differs(&one, name), results_differs(&other, name));
	return results_differs(&one, name);
}

TEST(newer_results_end_a_difference_only_by_a_match_or_with_other_data)
{
	_cleanup_results_ struct compare_results found = once_equal(), unaware = once_equal(), turned = once_equal();
	table(&found, "t", "=r", NOW + 11);
	assert_true(differs_by_both(&found, &unaware, "c"));
	results_reference_set(&turned, "c", NOW + 12);
	assert_true(differs_by_both(&found, &turned, "a"));
	assert_false(differs_by_both(&found, &turned, "c"));

	_cleanup_results_ struct compare_results mended = copy_of(&found), rebuilt = copy_of(&unaware);
	table(&mended, "t", "==", NOW + 12);
	assert_false(differs_by_both(&found, &mended, "c"));
	results_data_set(&rebuilt, "c", 99);
	assert_false(differs_by_both(&found, &rebuilt, "c"));
	pass_under_b(&unaware, "==", NOW + 20);
	assert_false(differs_by_both(&found, &unaware, "c"));
}

TEST(results_of_the_last_release_are_read_and_bring_no_ended_difference_back)
{
#define OF_0_6_0 " since=1 reference=a tried=0 next=-,0,0 last=0,0,0,0,-,x running=0,0,0,0,-,x node0=b,2,0,0,1,0,x,0"
	_cleanup_results_ struct compare_results results = {0};
	_cleanup_free_ char *place = compare_place_format(&(struct compare_place){(char *)"shop", (char *)"t", nullptr}, false),
			    *found = str_printf("serial=100000" OF_0_6_0 " differs0=b,%s,rows,90,90,90,", place);
	results_take_newer(&results, found);
	assert_true(results_differs(&results, "b"));
	results_take_newer(&results, "serial=200000" OF_0_6_0);
	assert_false(results_differs(&results, "b"));
}

/* Changes a few bytes of a valid text, many times. `read` must survive each. */
static void mutate(const char *valid, void (*read)(const char *text))
{
	static const char alphabet[] = " ,=+:.-0199az\n";
	unsigned int seed = 106;
	for (int round = 0; round < 20000; round++) {
		_cleanup_free_ char *text = str_dup(valid);
		for (int n = rand_r(&seed) % 3; n >= 0; n--)
			text[(size_t)rand_r(&seed) % strlen(valid)] = alphabet[(size_t)rand_r(&seed) % sizeof(alphabet)];
		read(text);
	}
}

static void results_survive(const char *text)
{
	_cleanup_results_ struct compare_results results = {0};
	if (!results_parse(text, &results))
		return;
	_cleanup_results_ struct compare_results again = copy_of(&results);
	assert_int_equal(again.difference_count, results.difference_count);
	(void)drift_find(&results, "b", BOTH);
	results_reference_set(&results, "b", NOW);
}

TEST(results_survive_their_text_and_any_change_of_it)
{
	_cleanup_results_ struct compare_results results = once_equal();
	table(&results, "a `b`, \xc3\xa4=", "r=", NOW + 11);
	table(&results, "m", "ee", NOW + 11);
	_cleanup_results_ struct compare_results copy = copy_of(&results);
	_cleanup_free_ char *text = results_format(&results), *again = results_format(&copy);
	assert_string_equal(text, again);
	_cleanup_free_ char *evidence = drift_evidence(&copy, drift_find(&copy, "b", BOTH));
	assert_non_null(strstr(evidence, "shop.`a ``b``, "));
	mutate(text, results_survive);
}

TEST(a_pass_waits_long_for_a_lagging_voter_and_not_for_a_delayed_replica)
{
	const struct peer_facts voter = {.role = ROLE_REPLICA}, leaf = {.role = ROLE_LEAF};
	assert_true(compare_patience_ms(UNCOMPARED_LAG, &voter, false) >= 3600000);
	assert_true(compare_patience_ms(UNCOMPARED_LAG, &leaf, false) <= 60000);
	assert_true(compare_patience_ms(UNCOMPARED_NO_ANSWER, nullptr, true) > compare_patience_ms(UNCOMPARED_NO_ANSWER, nullptr, false));
	assert_int_equal(compare_patience_ms(UNCOMPARED_SERIES, &voter, true), 0);
}

TEST(nothing_is_compared_while_writes_are_held_up_or_the_resource_is_unmanaged)
{
	assert_true(comparing_is_permitted(&(struct facts){.server.state = SERVER_UP}));
	assert_false(comparing_is_permitted(&(struct facts){.server.state = SERVER_BUSY}));
	assert_false(comparing_is_permitted(&(struct facts){.server.state = SERVER_UP, .stalled = TRI_YES}));
	assert_false(comparing_is_permitted(&(struct facts){.server.state = SERVER_UP, .grey.ms = 1}));
	assert_false(comparing_is_permitted(&(struct facts){.server.state = SERVER_UP, .managed = TRI_NO}));
}

/* Returns what is left of a counter of shop.NAME on a server that has been up for so long. */
static uint64_t left_of(const struct compared_reads *reads, const char *address, uint64_t uptime_s, const char *name, uint64_t counter)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	hot_indexes_add(&hot, "shop", name, "PRIMARY", 1000, 100000);
	hot_indexes_count(&hot, "shop", name, nullptr, counter);
	compared_reads_subtract(reads, address, uptime_s, NOW, &hot);
	return hot.items[0].reads;
}

static void reads_survive(const char *text)
{
	_cleanup_(compared_reads_clear) struct compared_reads reads = {0};
	compared_reads_take_newer(&reads, text);
	assert_true(left_of(&reads, "a", 500, "t", 1000) <= 1000);
}

TEST(the_warmer_subtracts_what_comparisons_have_read_on_that_server_since_its_start)
{
	_cleanup_(compared_reads_clear) struct compared_reads pass = {0}, all = {.serial = 1}, reads = {0};
	compared_reads_add(&pass, compared_reads_server(&pass, "a", 500, NOW), "shop", "t", 200000);
	compared_reads_add(&pass, compared_reads_server(&pass, "b", 500, NOW), "shop", "t", 100000);
	compared_reads_merge(&all, &pass);
	compared_reads_merge(&all, &pass);
	_cleanup_free_ char *text = compared_reads_format(&all);
	compared_reads_take_newer(&reads, text);
	assert_int_equal(left_of(&reads, "a", 500, "t", 400000), 0);
	assert_int_equal(left_of(&reads, "b", 500, "t", 200000), 0);
	uint64_t left = left_of(&reads, "b", 500, "t", 400000);
	assert_true(left >= 190000 && left <= 200000);
	assert_int_equal(left_of(&reads, "c", 500, "t", 400000), 400000);
	assert_int_equal(left_of(&reads, "a", 60, "t", 400000), 400000);
	assert_int_equal(left_of(&reads, "a", 500, "t", 5000), 5000);

	reads.advance = 1000000;
	reads.from = (struct compare_place){str_dup("shop"), str_dup("u"), nullptr};
	assert_int_equal(left_of(&reads, "a", 500, "u", 400000), 0);
	assert_int_equal(left_of(&reads, "a", 500, "s", 400000), 400000);
	mutate(text, reads_survive);
}

TEST(reads_are_estimated_only_for_a_table_that_a_pass_may_have_read_without_counting)
{
	_cleanup_(compared_reads_clear) struct compared_reads reads = {0};
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	int server = compared_reads_server(&reads, "a", 500, NOW);
	hot_indexes_add(&hot, "shop", "small", "PRIMARY", 1, 500);
	hot_indexes_count(&hot, "shop", "small", nullptr, 1000);
	compared_reads_subtract(&reads, "a", 500, NOW, &hot);
	assert_int_equal(hot.items[0].reads, 0);
	assert_int_equal(left_of(&reads, "a", 500, "new", 100000), 100000);

	for (int i = 0; i < READS_TABLES_MAX; i++) {
		_cleanup_free_ char *name = str_printf("t%d", i);
		compared_reads_add(&reads, server, "shop", name, 500000);
	}
	assert_int_equal(left_of(&reads, "a", 500, "without room", 200000), 0);
	uint64_t left = left_of(&reads, "a", 500, "without room", 1000000);
	assert_true(left >= 650000 && left <= 800000);
}

/* Returns the reads that a survey is left with, and replaces the history. */
static uint64_t surveyed(const struct compared_reads *reads, uint64_t counter, char **history)
{
	_cleanup_(hot_indexes_clear) struct hot_indexes hot = {0};
	hot_indexes_add(&hot, "shop", "t", "PRIMARY", 1000, 100000);
	hot_indexes_count(&hot, "shop", "t", nullptr, counter);
	compared_reads_subtract(reads, "a", 500, NOW, &hot);
	_cleanup_free_ char *before = *history;
	*history = hot_indexes_age(&hot, before, 1, 500);
	return hot.items[0].reads;
}

TEST(a_table_that_clients_have_read_stays_warm_while_it_is_compared)
{
	_cleanup_(compared_reads_clear) struct compared_reads reads = {0};
	_cleanup_free_ char *history = nullptr;
	(void)compared_reads_server(&reads, "a", 500, NOW);
	assert_int_equal(surveyed(&reads, 100000, &history), 100000);
	reads.advance = 4000000;
	assert_int_equal(surveyed(&reads, 250000, &history), 100000);
	assert_int_equal(surveyed(&reads, 300000, &history), 100000);
	reads.advance = 0;
	assert_int_equal(surveyed(&reads, 50, &history), 50); /* the table was rebuilt */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nodes_are_equal_only_after_a_whole_pass_in_which_they_took_part),
	    cmocka_unit_test(a_pass_that_has_compared_nobody_does_not_count),
	    cmocka_unit_test(a_replica_that_alone_differs_is_barred_if_the_other_can_be_promoted),
	    cmocka_unit_test(nobody_is_barred_unless_another_replica_was_equal_at_that_place),
	    cmocka_unit_test(in_a_first_pass_nobody_is_barred_before_its_end),
	    cmocka_unit_test(a_definition_bars_only_when_it_still_differs_the_next_day),
	    cmocka_unit_test(a_difference_ends_only_when_the_whole_table_is_equal_or_gone),
	    cmocka_unit_test(a_node_differs_also_in_tables_for_which_the_list_has_no_room),
	    cmocka_unit_test(what_was_found_of_replaced_data_is_forgotten_and_the_copy_is_compared_first),
	    cmocka_unit_test(a_pass_is_due_once_a_day_after_a_new_check_of_the_pages_and_after_the_clock_was_set_back),
	    cmocka_unit_test(a_new_primary_goes_on_with_the_pass_and_proves_a_difference_again),
	    cmocka_unit_test(a_new_primary_that_was_left_out_begins_the_pass_again),
	    cmocka_unit_test(when_a_node_that_differs_is_promoted_the_former_primary_differs_and_nobody_is_equal),
	    cmocka_unit_test(a_pass_that_has_left_a_table_out_does_not_end_a_dispute),
	    cmocka_unit_test(the_command_adds_and_ends_differences_and_leaves_those_found_meanwhile),
	    cmocka_unit_test(the_newer_results_win_and_keep_the_running_pass),
	    cmocka_unit_test(a_former_primary_is_barred_only_after_it_has_once_matched_the_new_one),
	    cmocka_unit_test(a_node_knows_from_its_old_copy_that_a_failover_has_turned_its_dispute),
	    cmocka_unit_test(newer_results_end_a_difference_only_by_a_match_or_with_other_data),
	    cmocka_unit_test(results_of_the_last_release_are_read_and_bring_no_ended_difference_back),
	    cmocka_unit_test(results_survive_their_text_and_any_change_of_it),
	    cmocka_unit_test(a_pass_waits_long_for_a_lagging_voter_and_not_for_a_delayed_replica),
	    cmocka_unit_test(nothing_is_compared_while_writes_are_held_up_or_the_resource_is_unmanaged),
	    cmocka_unit_test(the_warmer_subtracts_what_comparisons_have_read_on_that_server_since_its_start),
	    cmocka_unit_test(reads_are_estimated_only_for_a_table_that_a_pass_may_have_read_without_counting),
	    cmocka_unit_test(a_table_that_clients_have_read_stays_warm_while_it_is_compared),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
