/* Whom the record names: those whose acknowledgements count. node1 is the primary, and decides. */
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/votes.h"
#include "unit.h"

static char self[] = "node1";

static void assert_named(uint64_t clone_max, enum record_mode mode, uint64_t voters, const char *line, const char *wanted)
{
	const struct config config = {.instance = {.node = self, .clustered = true, .clone_max = clone_max}};
	struct record record = {.epoch = 5, .version = 2, .mode = mode, .voters = voters};
	struct facts facts;
	struct error err;

	if (facts_parse(line, GTID_FLAVOUR_MYSQL, &facts, &err))
		fail_msg("%s", err.sentence);
	facts_name_voters(&config, &facts, &record);
	assert_string_equal(record.named, wanted);
	facts_clear(&facts);
}

#define RECORD "local_role=primary peers_known=yes record=5.1:majority:3:node1 "

TEST(a_mark_replaces_those_that_are_gone_by_those_that_are_there)
{
	assert_named(3, RECORD_MAJORITY, 3, RECORD "voters=node1,node2,node3 node2.role=replica node4.role=replica", "node1,node2,node4");
	assert_named(2, RECORD_MAJORITY, 2, RECORD "voters=node1,node2,node3 node3.role=replica", "node1,node3");
	assert_named(3, RECORD_MAJORITY, 3, RECORD "node2.role=replica node3.role=leaf", "node1,node2");
}

TEST(whoever_is_away_and_has_no_successor_still_votes)
{
	assert_named(3, RECORD_MAJORITY, 3, RECORD "voters=node3,node1,node2 node2.role=replica", "node1,node2,node3");
}

TEST(without_a_mark_nobody_is_left_out)
{
	const char *line = RECORD "voters=node1,node2,node3 node2.role=replica node4.role=replica";

	assert_named(3, RECORD_UNMARKED, 3, line, "node1,node2,node4,node3");
	assert_named(3, RECORD_ALONE, 3, line, "node1,node2,node4,node3");
	/* A released agent has not said who they were. */
	assert_named(3, RECORD_ALONE, 3, RECORD "node2.role=replica", "");
	assert_named(3, RECORD_UNMARKED, 3, "local_role=primary peers_known=yes node2.role=replica", "node1,node2");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_mark_replaces_those_that_are_gone_by_those_that_are_there),
	    cmocka_unit_test(whoever_is_away_and_has_no_successor_still_votes),
	    cmocka_unit_test(without_a_mark_nobody_is_left_out),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
