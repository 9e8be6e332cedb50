/* When `systole` refuses what only a person may decide. Three nodes: db1 took writes alone and is gone, the others are up. */
#include "cli/view/overview.h"
#include "cli/view/refusals.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "unit.h"

static char names[3][4] = {"db1", "db2", "db3"}, *parameters[] = {(char *)"OCF_RESOURCE_INSTANCE=db", nullptr};
static struct node_view nodes[3];
static struct database database;
static struct overview overview;

static struct record record(const char *text)
{
	struct record parsed;
	assert_true(record_parse(text, &parsed));
	return parsed;
}

static void begin(const char *alone)
{
	database =
	    (struct database){.name = (char *)"db", .managed = true, .instances = 3, .parameters = parameters, .nodes = nodes, .count = 3};
	database.record = record("5.1:majority:3:db1");
	overview = (struct overview){.quorum = true, .members = 2, .size = 3, .databases = &database, .count = 1};
	for (size_t i = 0; i < 3; i++) {
		nodes[i] = (struct node_view){.name = names[i], .online = i > 0, .state = i > 0 ? NODE_REPLICA : NODE_NO_WORD};
		if (i > 0)
			nodes[i].published = (struct peer_facts){
			    .name = names[i], .role = ROLE_REPLICA, .data = TRI_YES, .promised = 5, .record = record(alone)};
	}
}

#define ALONE "5.2:alone:3:db1"

static void assert_refused(const char *name, enum tri clean, const char *why)
{
	_cleanup_free_ char *refused = why_not_give_up(&overview, &database, name, clean);
	if (!why)
		assert_null(refused);
	else if (!refused || !strstr(refused, why))
		fail_msg("\"%s\" instead of \"%s\"", refused ? refused : "", why);
}

TEST(what_a_destroyed_primary_took_alone_can_be_given_up)
{
	begin(ALONE);
	assert_refused("db1", TRI_YES, nullptr);
	struct record next = record_given_up(database_record(&database));
	_cleanup_free_ char *text = record_format(&next);
	assert_string_equal(text, "5.3:majority:3:db1");
	assert_true(record_newer(&next, database_record(&database)));
	assert_ptr_equal(node_lacking_record(&database, &next), &nodes[1]);
	nodes[1].published.record = nodes[2].published.record = next;
	assert_null(node_lacking_record(&database, &next));
	/* The second time there is nothing to do. */
	assert_refused("db1", TRI_YES, "no node is known to have unreplicated writes");
}

TEST(of_two_nodes_the_lost_one_may_have_had_later_epochs)
{
	begin("5.2:alone:2:db1");
	struct record next = record_given_up(database_record(&database)), unseen = record("25.1:alone:2:db1");
	assert_int_equal(next.mode, RECORD_MAJORITY);
	assert_true(record_newer(&next, &unseen));
}

TEST(nothing_is_given_up_that_may_come_back)
{
	begin(ALONE);
	assert_refused("db1", TRI_NO, "it was not fenced");
	assert_refused("db1", TRI_UNKNOWN, "it was not fenced");
	nodes[0].online = true;
	assert_refused("db1", TRI_NO, "has not reported whether it has its data");
	nodes[0].published = (struct peer_facts){.name = names[0], .role = ROLE_REPLICA, .data = TRI_YES};
	assert_refused("db1", TRI_NO, "is up and has its data");
	/* A new disk. */
	nodes[0].published.data = TRI_NO;
	assert_refused("db1", TRI_NO, nullptr);
	nodes[0].published.worker = TRI_YES;
	assert_refused("db1", TRI_NO, "has not reported");
	/* Removed from the cluster. */
	begin(ALONE);
	database.nodes = &nodes[1];
	database.count = 2;
	assert_refused("db1", TRI_UNKNOWN, nullptr);
}

TEST(nothing_is_given_up_without_need)
{
	begin(ALONE);
	assert_refused("db2", TRI_YES, "the node with unreplicated writes is db1");
	overview.quorum = false;
	assert_refused("db1", TRI_YES, "no quorum");
	begin("5.3:majority:3:db1");
	assert_refused("db1", TRI_YES, "no node is known to have unreplicated writes");
	begin(ALONE);
	nodes[1].published.role = ROLE_PRIMARY;
	assert_refused("db1", TRI_YES, "db2 is the primary");
}

TEST(nothing_is_given_up_when_nobody_could_go_on)
{
	static const struct peer_facts others[] = {
	    {.role = ROLE_REPLICA, .data = TRI_NO}, {.role = ROLE_RECOVERING, .data = TRI_YES}, {.role = ROLE_LEAF, .data = TRI_YES}, {0}};
	for (size_t i = 0; i < countof(others); i++) {
		begin(ALONE);
		database.record = record(ALONE);
		nodes[1].published = nodes[2].published = others[i];
		assert_refused("db1", TRI_YES, "no other node is up with data");
	}
}

/* db1 is the primary again, and db3 has diverged. */
static void begin_diverged(void)
{
	begin("5.3:majority:3:db1");
	database.record = record("5.3:majority:3:db1");
	nodes[0].online = true;
	nodes[0].state = NODE_PRIMARY;
	nodes[0].published = (struct peer_facts){
	    .name = names[0], .role = ROLE_PRIMARY, .epoch = 5, .promised = 5, .data = TRI_YES, .record = database.record};
	nodes[2].state = NODE_DIVERGED;
	nodes[2].published.diverged = TRI_YES;
}

static void assert_not_rebuilt(size_t node, const char *why)
{
	_cleanup_free_ char *refused = why_not_rebuild(&overview, &database, &nodes[node], false);
	if (!why && refused)
		fail_msg("refused: %s", refused);
	else if (why && (!refused || !strstr(refused, why)))
		fail_msg("\"%s\" instead of \"%s\"", refused ? refused : "", why);
}

TEST(a_diverged_node_is_filled_again_when_the_others_have_everything)
{
	begin_diverged();
	assert_not_rebuilt(2, nullptr);
	assert_not_rebuilt(1, "db2 has found nothing wrong with its data");
	assert_not_rebuilt(0, "db1 is the primary");
	nodes[1].online = false;
	assert_not_rebuilt(2, "too few other nodes are in sync");
	begin_diverged();
	nodes[0].published.record = record("5.1:unmarked:3:db1");
	assert_not_rebuilt(2, "too few other nodes are in sync");
	begin_diverged();
	nodes[1].published.data = TRI_NO;
	nodes[1].published.worker = TRI_YES;
	assert_not_rebuilt(2, "db2 has no data now");
}

TEST(a_node_has_diverged_as_soon_as_it_says_so_in_any_way)
{
	begin_diverged();
	nodes[2].state = NODE_REPLICA;
	nodes[2].published.diverged = TRI_UNKNOWN;
	assert_not_rebuilt(2, "nothing wrong");
	nodes[2].trouble = (char *)"diverged: has 0-3-50 which the primary db1 lacks";
	nodes[2].trouble_id = REASON_ERRANT_TRANSACTIONS;
	assert_not_rebuilt(2, nullptr);
}

TEST(a_node_is_not_filled_again_from_nobody)
{
	begin_diverged();
	nodes[0].published.role = ROLE_REPLICA;
	assert_not_rebuilt(2, "there is no primary");
	begin_diverged();
	nodes[2].online = false;
	assert_not_rebuilt(2, "does not run the resource");
	begin_diverged();
	nodes[2].published.worker = TRI_YES;
	assert_not_rebuilt(2, "already");
	begin_diverged();
	nodes[2].published.promised = 6;
	assert_not_rebuilt(2, "cannot replicate from the current primary");
	begin_diverged();
	overview.quorum = false;
	assert_not_rebuilt(2, "no quorum");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_a_destroyed_primary_took_alone_can_be_given_up),
	    cmocka_unit_test(of_two_nodes_the_lost_one_may_have_had_later_epochs),
	    cmocka_unit_test(nothing_is_given_up_that_may_come_back),
	    cmocka_unit_test(nothing_is_given_up_without_need),
	    cmocka_unit_test(nothing_is_given_up_when_nobody_could_go_on),
	    cmocka_unit_test(a_diverged_node_is_filled_again_when_the_others_have_everything),
	    cmocka_unit_test(a_node_has_diverged_as_soon_as_it_says_so_in_any_way),
	    cmocka_unit_test(a_node_is_not_filled_again_from_nobody),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
