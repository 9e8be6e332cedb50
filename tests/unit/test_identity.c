#include "core/facts/identity.h"
#include "core/facts/ownership.h"
#include "core/facts/votes.h"
#include "unit.h"

#define OURS "00000000000000aa:00000000000000c1"
#define THEIRS "00000000000000bb:00000000000000c2"
#define PRIMARY "node2.role=primary node2.epoch=4 node2.promised=4 node2.record=4.1:majority:3:node2 node2.identity=" OURS

static struct facts facts_of(const char *line)
{
	struct facts facts = {0};
	struct error err;
	if (facts_parse(line, GTID_FLAVOUR_MARIADB, &facts, &err))
		fail_msg("%s", err.sentence);
	return facts;
}

TEST(a_damaged_identity_is_refused_or_comes_back_as_it_was)
{
	static const char bytes[] = "09afAg: \n\xff";
	unsigned int seed = 1, taken = 0;
	for (int i = 0; i < 100000; i++) {
		char text[] = OURS ":ffffffffffffffff:1";
		struct identity identity = {.parent = 7};
		text[(size_t)rand_r(&seed) % (sizeof(text) - 1)] = bytes[(size_t)rand_r(&seed) % sizeof(bytes)];
		text[(size_t)rand_r(&seed) % sizeof(text)] = '\0';
		_cleanup_free_ char *again = identity_parse(text, &identity) ? identity_format(&identity) : nullptr;
		taken += again != nullptr;
		assert_true(again ? str_equal(again, text) : identity_equal(&identity, &(struct identity){.parent = 7}));
	}
	assert_true(taken >= 1000 && taken <= 10000);
}

TEST(the_record_in_the_cib_is_read_with_an_identity_behind_it)
{
	struct record record;
	assert_true(record_told_parse("4.1:majority:2:a 4.1:a,b " OURS, &record));
	assert_string_equal(record.named, "a,b");
	assert_true(record_told_parse("4.1:majority:2:a  " OURS, &record));
	assert_string_equal(record.named, "");
}

TEST(a_node_of_another_cluster_supersedes_nobody_and_one_with_a_released_agent_does)
{
	_cleanup_(facts_clear) struct facts facts = facts_of(
	    "identity=" OURS " primary_epoch=4 node2.promised=9 node2.record=9.1:alone:3:node2 node2.identity=" THEIRS " node3.promised=5");
	ownership_filter_peers(&facts);
	assert_string_equal(facts_superseding(&facts)->name, "node3");
	assert_int_equal(facts_record(&facts)->epoch, 0);
}

TEST(another_database_has_no_report_before_the_cluster_has_an_identity)
{
	_cleanup_(facts_clear) struct facts facts =
	    facts_of("server.identity=" OURS " node2.role=replica node2.held=0-1-9 node2.data_identity=" THEIRS
		     " node3.role=replica node3.held=0-1-9 node3.data_identity=" OURS);
	ownership_filter_peers(&facts);
	assert_null(facts_find(&facts, "node2")->held);
	assert_non_null(facts_find(&facts, "node3")->held);
}

static bool is_disproved(const char *line)
{
	_cleanup_(facts_clear) struct facts facts = facts_of(line);
	return ownership_state_disproved(&facts) != nullptr;
}

TEST(only_a_running_primary_shows_a_state_to_be_foreign)
{
	assert_true(is_disproved(PRIMARY " promised=1 identity=" THEIRS));
	assert_true(is_disproved(PRIMARY " promised=9"));
	assert_true(is_disproved(PRIMARY " promised=4 record=4.1:majority:3:other"));
	assert_false(is_disproved(PRIMARY));
	assert_false(is_disproved(PRIMARY " promised=3 record=3.1:majority:3:node1"));
	assert_false(is_disproved(PRIMARY " promised=5 node3.promised=5"));
	assert_false(is_disproved(PRIMARY " promised=9 identity=" OURS));
	assert_false(is_disproved("node2.role=replica node2.identity=" OURS " identity=" THEIRS));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_damaged_identity_is_refused_or_comes_back_as_it_was),
	    cmocka_unit_test(the_record_in_the_cib_is_read_with_an_identity_behind_it),
	    cmocka_unit_test(a_node_of_another_cluster_supersedes_nobody_and_one_with_a_released_agent_does),
	    cmocka_unit_test(another_database_has_no_report_before_the_cluster_has_an_identity),
	    cmocka_unit_test(only_a_running_primary_shows_a_state_to_be_foreign),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
