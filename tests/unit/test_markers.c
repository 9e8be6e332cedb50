/* The comparison of histories: epoch markers at equal positions, and gaps that do not close. */
#include "core/replica/markers.h"
#include "unit.h"

#define OLD "3e11fa47-71ca-11e1-9e33-c80aa9429562"
#define NEW "4e11fa47-71ca-11e1-9e33-c80aa9429562"

static const struct marker rows[] = {
    {1, 1, 100, "promotion"}, {2, 1, 105, "took"},	{3, 3, 200, "promotion"}, {4, 3, 200, "gtid 0-1-590 unproved"},
    {5, 3, 205, "took"},      {1, 1, 999, "promotion"},
};

/* Makes a table of the rows that the letters stand for, "a" being the first. */
static struct markers table(const char *letters, struct marker *room)
{
	size_t count = strlen(letters);
	for (size_t i = 0; i < count; i++)
		room[count - 1 - i] = rows[letters[i] - 'a'];
	return (struct markers){room, count};
}

static void assert_says(char *text, const char *wanted)
{
	const char *said = text ? text : "";
	if (wanted ? !strstr(said, wanted) : text != nullptr)
		fail_msg("\"%s\" instead of \"%s\"", said, wanted ? wanted : "");
	free(text);
}

static char *mismatch(const char *position, enum thread_state receiver, const char *own, const char *primary)
{
	struct marker room[2][countof(rows)];
	_cleanup_gtid_ struct gtid_set *executed = gtid_set_parse(GTID_FLAVOUR_MARIADB, position);
	const struct markers ours = table(own, room[0]), theirs = table(primary, room[1]);
	return markers_mismatch(&(struct server_facts){.executed = executed, .receiver = receiver}, &ours, &theirs);
}

TEST(a_node_that_is_only_behind_has_the_same_history)
{
	assert_says(mismatch("0-1-589", THREAD_STOPPED, "ab", "abcde"), nullptr);
	assert_says(mismatch("0-1-590", THREAD_STOPPED, "abcd", "abcde"), nullptr);
	assert_says(mismatch("0-1-590", THREAD_RUNNING, "ab", "abcde"), nullptr);
}

TEST(another_transaction_at_the_gtid_of_a_marker_is_found_before_the_node_replicates)
{
	assert_says(mismatch("0-1-590", THREAD_STOPPED, "ab", "abcd"), "GTID 0-1-590");
	assert_says(mismatch("0-2-595", THREAD_STOPPED, "ab", "abcd"), "GTID 0-1-590");
}

TEST(a_marker_that_was_passed_over_is_found_without_its_gtid_on_either_side)
{
	assert_says(mismatch("0-1-999", THREAD_RUNNING, "abe", "abce"), "lacks the primary's marker of epoch 3");
	assert_says(mismatch("0-1-999", THREAD_RUNNING, "abce", "abe"), "has a marker of epoch 3");
}

TEST(a_table_that_a_person_has_pruned_or_replaced_is_no_divergence)
{
	assert_says(mismatch("0-1-999", THREAD_STOPPED, "abcde", "cde"), nullptr);
	assert_says(mismatch("0-1-999", THREAD_STOPPED, "abcde", ""), nullptr);
	assert_says(mismatch("0-1-999", THREAD_STOPPED, "", "abcde"), nullptr);
	assert_says(mismatch("0-1-999", THREAD_STOPPED, "ab", "fcd"), nullptr);
}

static char *reason(enum gtid_flavour flavour, const char *line, bool unproved)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	assert_int_equal(facts_parse(line, flavour, &facts, nullptr), 0);
	return marker_reason(&facts.server, unproved);
}

TEST(a_marker_names_the_next_gtid_and_a_missing_proof)
{
	struct marker room[countof(rows)];
	const struct markers all = table("abcde", room);
	assert_says(reason(GTID_FLAVOUR_MARIADB, "server.executed=0-1-7,0-2-20,1-1-99 server.server_id=1", true), "gtid 0-1-21 unproved");
	assert_says(reason(GTID_FLAVOUR_MYSQL, "server.executed=" OLD ":1-20 server.uuid=" NEW, true), NEW ":1 ");
	assert_says(reason(GTID_FLAVOUR_MYSQL, "server.executed=" OLD ":1-20 server.uuid=" OLD, false), OLD ":21");
	assert_says(reason(GTID_FLAVOUR_MYSQL, "server.executed=" OLD ":1-20 server.waiting=1 server.uuid=" OLD, false), "unknown");
	assert_int_equal(markers_unproved_epoch(&all), 3);
}

/* The primary had OLD:1-30 and NEW:1-5 when this node held `then`. */
static char *gap(const char *then, const char *now, uint64_t age_ms, const char *primary)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	_cleanup_free_ char *line =
	    str_printf("server.executed=%s server.received=%s server.has_source=yes server.receiver=running "
		       "server.source_host=a node2.address=a node2.uuid=" NEW " node2.position=" OLD ":1-30," NEW "%s",
		       now, now, primary);
	_cleanup_gtid_ struct gtid_set *position = gtid_set_parse(GTID_FLAVOUR_MYSQL, OLD ":1-30," NEW ":1-5"),
				       *held = gtid_set_parse(GTID_FLAVOUR_MYSQL, then);
	assert_int_equal(facts_parse(line, GTID_FLAVOUR_MYSQL, &facts, nullptr), 0);
	return target_gap(&facts.server, &facts.peers[0], &(struct target){position, held, age_ms});
}

TEST(a_gap_is_what_later_transactions_have_overtaken_or_what_never_comes)
{
	assert_says(gap(OLD ":1-20", OLD ":1-20," NEW ":1-6", 5000, ":1-6"), OLD ":21-30");
	assert_says(gap(OLD ":1-20," NEW ":1-5", OLD ":1-20," NEW ":1-5", TARGET_IDLE_MS, ":1-5"), OLD ":21-30");
}

TEST(a_slow_receiver_has_no_gap)
{
	assert_says(gap(OLD ":1-20," NEW ":1-5", OLD ":1-20," NEW ":1-5", 999999, ":1-6"), nullptr);
	assert_says(gap(OLD ":1-20," NEW ":1-5", OLD ":1-20," NEW ":1-5", 999999, ":1-5 node2.committing=yes"), nullptr);
	assert_says(gap(OLD ":1-20", OLD ":1-20", 999999, ":1-5"), nullptr);
	assert_says(gap(OLD ":1-20", OLD ":1-30," NEW ":1-4", 999999, ":1-5"), nullptr);
	assert_says(gap(OLD ":1-20," NEW ":1-5", OLD ":1-21," NEW ":1-5", 999999, ":1-5"), nullptr);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_node_that_is_only_behind_has_the_same_history),
	    cmocka_unit_test(another_transaction_at_the_gtid_of_a_marker_is_found_before_the_node_replicates),
	    cmocka_unit_test(a_marker_that_was_passed_over_is_found_without_its_gtid_on_either_side),
	    cmocka_unit_test(a_table_that_a_person_has_pruned_or_replaced_is_no_divergence),
	    cmocka_unit_test(a_marker_names_the_next_gtid_and_a_missing_proof),
	    cmocka_unit_test(a_gap_is_what_later_transactions_have_overtaken_or_what_never_comes),
	    cmocka_unit_test(a_slow_receiver_has_no_gap),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
