/* What a node makes of the attributes that it finds, with a made-up attribute manager. */
#include <unistd.h>

#include "run/node/store.h"
#include "unit.h"

#include "io/cluster.h"

static int fake_attr_query(const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err);
static int fake_attr_set(const char *name, const char *value, enum attr_kind kind, uint64_t deadline_ms, struct error *err);
static int fake_property_get(const char *name, char **ret_value, uint64_t deadline_ms, struct error *err);
#define cluster_property_get fake_property_get
#define cluster_attr_query fake_attr_query
#define cluster_attr_set fake_attr_set
#include "../../src/run/cluster/peers.c"
#include "../../src/run/cluster/property.c"
#include "../../src/run/cluster/publish.c"
#include "../../src/run/cluster/trouble.c"
#include "../../src/run/node/attributes.c"

#define STATE "v=1 role=replica epoch=0 promised=7 address=node2 port=3306 server_id=2 series=1011 data=yes"
#define REPORT "v=1 epoch=9 candidate=node2 held=0-1-5 applied=0-1-5 record=9.1:majority:3:node2"

/* The values of three attributes, as node1 and node2 have them. */
static struct {
	const char *name, *own, *other;
} attributes[3];

static int fake_attr_query(const char *name, struct attr_values *ret_values, uint64_t, struct error *)
{
	*ret_values = (struct attr_values){.items = mem_alloc(2 * sizeof(struct attr_value)), .count = 0};
	for (size_t i = 0; i < countof(attributes); i++) {
		if (!str_equal(attributes[i].name, name))
			continue;
		if (attributes[i].own)
			ret_values->items[ret_values->count++] =
			    (struct attr_value){.node = str_dup("node1"), .value = str_dup(attributes[i].own)};
		if (attributes[i].other)
			ret_values->items[ret_values->count++] =
			    (struct attr_value){.node = str_dup("node2"), .value = str_dup(attributes[i].other)};
	}
	return 0;
}

/* The last one that was set. */
static char set_name[64], set_value[256];
static bool set_times_out;

static int fake_attr_set(const char *name, const char *value, enum attr_kind, uint64_t, struct error *)
{
	snprintf(set_name, sizeof(set_name), "%s", name);
	snprintf(set_value, sizeof(set_value), "%s", value ? value : "");
	return set_times_out ? -1 : 0;
}

static const char *property;

static int fake_property_get(const char *, char **ret_value, uint64_t, struct error *)
{
	*ret_value = str_dup(property);
	return 0;
}

static struct context context_of(const char *resource, uint64_t clone_max)
{
	struct context ctx = {.sources_known = true};
	ctx.config.instance = (struct instance){
	    .resource = str_dup(resource), .node = str_dup("node1"), .clustered = true, .notify = true, .clone_max = clone_max};
	ctx.paths = mem_alloc(NOTE_COUNT * sizeof(*ctx.paths));
	ctx.paths[NOTE_PUBLISHED] = str_dup("/nowhere/published");
	return ctx;
}

static void context_end(struct context *ctx, struct facts *facts)
{
	facts_clear(facts);
	free(ctx->config.instance.resource);
	free(ctx->config.instance.node);
	for (enum note_id i = 0; i < NOTE_COUNT; i++)
		free(ctx->paths[i]);
	free(ctx->paths);
	free(ctx->reported);
}

TEST(a_report_of_another_resource_is_no_state)
{
	struct context ctx = context_of("db-report", 3);
	struct facts facts = {0};

	attributes[0].name = "systole:db-report";
	attributes[0].own = attributes[0].other = REPORT;
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.peers_known, TRI_YES);
	assert_int_equal(facts.peer_count, 0);
	attributes[0].other = STATE;
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.peer_count, 1);
	assert_int_equal(facts.peers[0].role, ROLE_REPLICA);
	assert_int_equal(facts.peers[0].promised, 7);
	context_end(&ctx, &facts);
}

TEST(states_and_reports_of_two_resources_have_an_attribute_each)
{
	struct context ctx = context_of("db-report", 3);
	struct facts facts = {0};
	_cleanup_free_ char *own = attribute_name("db-report", ATTRIBUTE_STATE), *common = attribute_name("db", ATTRIBUTE_STATE);

	assert_string_equal(own, "systole:db-report");
	assert_string_equal(common, "systole-db");
	*set_name = '\0';
	attributes[0].name = "systole:db-report";
	attributes[0].own = attributes[0].other = STATE;
	attributes[1].name = "systole-db-report";
	attributes[1].own = attributes[1].other = REPORT;
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.peer_count, 1);
	assert_int_equal(facts.peers[0].promised, 7);
	assert_string_equal(set_name, "");
	context_end(&ctx, &facts);
	attributes[1].name = nullptr;
}

TEST(a_state_of_another_resource_is_no_report)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {0};

	attributes[0].name = "systole-db-report";
	attributes[0].own = attributes[0].other = STATE " record=9.1:majority:3:node2";
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.peer_count, 0);
	attributes[0].other = REPORT;
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.peer_count, 1);
	assert_int_equal(facts.peers[0].report_epoch, 9);
	assert_int_equal(facts.peers[0].record.epoch, 9);
	context_end(&ctx, &facts);
}

TEST(a_report_that_was_written_over_is_published_again)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {0};

	attributes[0].name = "systole-db-report";
	attributes[0].own = REPORT;
	attributes[0].other = nullptr;
	str_set(&ctx.reported, REPORT);
	peers_observe(&ctx, &facts);
	assert_string_equal(ctx.reported, REPORT);
	attributes[0].own = STATE;
	peers_observe(&ctx, &facts);
	assert_string_equal(ctx.reported, "");
	context_end(&ctx, &facts);
}

TEST(a_state_of_another_resource_does_not_say_that_two_nodes_are_in_step)
{
	struct context ctx = context_of("db", 2);
	struct facts facts = {0};

	attributes[0].name = "systole-db-synced";
	attributes[0].own = STATE;
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.synced, TRI_NO);
	attributes[0].own = "1";
	peers_observe(&ctx, &facts);
	assert_int_equal(facts.synced, TRI_YES);
	context_end(&ctx, &facts);
}

TEST(a_copy_counts_as_data_only_when_it_has_its_position)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {.worker = TRI_YES, .copy_placed = TRI_YES, .server.state = SERVER_UP};
	facts.server.executed = gtid_set_parse(GTID_FLAVOUR_MARIADB, "0-1-7");
	_cleanup_free_ char *placed = state_text(&ctx.config, &facts, true);

	facts.copy_placed = TRI_NO;
	_cleanup_free_ char *finished = state_text(&ctx.config, &facts, true);
	assert_non_null(strstr(placed, " data=unknown"));
	assert_non_null(strstr(finished, " data=yes"));
	context_end(&ctx, &facts);
}

TEST(an_update_that_has_timed_out_may_have_happened_and_is_corrected)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {0};
	char path[] = "/tmp/systole-word-XXXXXX";
	close(mkstemp(path));
	ctx.paths[NOTE_WORD] = str_dup(path);

	publish_word(&ctx, "replica", true);
	set_times_out = true;
	publish_word(&ctx, "not connected", true);
	set_times_out = false;
	publish_word(&ctx, "replica", true);
	unlink(path);
	assert_string_equal(set_value, "replica");
	context_end(&ctx, &facts);
}

TEST(a_replica_looks_for_the_next_record_soon_while_a_voter_is_not_named)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {.local_role = ROLE_REPLICA, .record = {1, 2, RECORD_MAJORITY, 3, "node2", "node2,node3"}};
	str_set(&ctx.paths[NOTE_PUBLISHED], "/tmp/systole-published-XXXXXX");
	close(mkstemp(ctx.paths[NOTE_PUBLISHED]));
	ctx.config.instance.interval_ms = 2000;
	for (int all_named = 0; all_named < 2; all_named++) {
		_cleanup_free_ char *state = state_text(&ctx.config, &facts, true);
		_cleanup_free_ char *text = str_printf("%llu\n100\n%s\n", (unsigned long long)clock_now_ms() - 5000, state);
		assert_int_equal(file_write(ctx.paths[NOTE_PUBLISHED], text, 0600, nullptr), 0);
		assert_int_equal(published_state(&ctx, &facts), tri_of(all_named));
		assert_true(record_name(&facts.record, "node1"));
	}
	unlink(ctx.paths[NOTE_PUBLISHED]);
	context_end(&ctx, &facts);
}

TEST(a_replica_says_that_its_disk_takes_no_writes)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {.local_role = ROLE_REPLICA, .server.state = SERVER_UP, .disk = {.state = DISK_WRITES, .ms = 1}};
	_cleanup_free_ char *well = state_text(&ctx.config, &facts, true);

	facts.disk.state = DISK_FULL;
	_cleanup_free_ char *full = state_text(&ctx.config, &facts, true);
	facts.disk = (struct disk_facts){.state = DISK_WRITES, .ms = 2000, .counted = TRI_YES, .requests = 4};
	_cleanup_free_ char *slow = state_text(&ctx.config, &facts, true);
	assert_false(strstr(well, "ill=") || strstr(well, "disk="));
	assert_true(strstr(full, " role=replica ") && strstr(full, " ill=yes") && strstr(full, " disk=fault"));
	assert_true(strstr(slow, " ill=yes") && !strstr(slow, "disk="));
	context_end(&ctx, &facts);
}

TEST(a_replica_tells_the_others_that_its_applier_has_an_error)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {.local_role = ROLE_REPLICA, .server.state = SERVER_UP};

	for (int broken = 0; broken < 2; broken++) {
		struct fields fields = {0};
		struct peer_facts peer = {0};
		str_set(&facts.server.applier_error, broken ? "error 1062" : nullptr);
		_cleanup_free_ char *state = state_text(&ctx.config, &facts, true);
		assert_true(fields_parse(state, &fields));
		peer_state(&peer, &fields);
		assert_int_equal(peer.stopped, tri_of(broken));
		free(peer.address);
		fields_clear(&fields);
	}
	context_end(&ctx, &facts);
}

/* A server that is started again has forgotten its applier's error. Without it, `systole` would no longer doubt the primary. */
TEST(a_diverged_replica_names_its_row_error_also_after_a_restart)
{
#define MISSING_ROW "error 1032: Could not execute Update_rows event on table shop.orders"
	char dir[] = "/tmp/systole-publish.XXXXXX";
	struct context ctx = context_of("db", 3);
	struct facts facts = {.local_role = ROLE_REPLICA, .server.state = SERVER_UP, .divergence_noted = TRI_YES};
	const struct verdict verdict = verdict_because(REASON_REPLICATION_STOPPED, OCF_DEGRADED, "diverged");

	assert_non_null(mkdtemp(dir));
	ctx.run_dir = ctx.state_dir = dir;
	context_name_files(&ctx);
	facts.divergence = str_dup("transactions from node2 do not fit this node's data: " MISSING_ROW "; Can't find record in 'orders'");
	explain(&ctx, &facts, &verdict);
	_cleanup_free_ char *published = attribute_published(&ctx, ATTRIBUTE_ROW_ERROR);
	assert_int_equal(store_remove_tree(dir, nullptr), 0);
	assert_string_equal(published ? published : "", MISSING_ROW);
	context_end(&ctx, &facts);
}

/* What is taken alone binds the others, and its own primary would undo what nobody acknowledged, if it were not told. */
TEST(what_people_have_given_up_is_read_in_the_cluster_property)
{
	static const struct {
		const char *role, *record, *property, *wanted;
		enum role left;
	} cases[] = {
	    {"primary", "5.2:alone:3:node1", "5.3:majority:3:node1", "5.3:majority:3:node1", ROLE_REPLICA},
	    {"primary", "5.2:alone:3:node1", "6.1:majority:3:node2", "6.1:majority:3:node2", ROLE_REPLICA},
	    {"primary", "5.2:alone:3:node1", "5.2:alone:3:node1", "5.2:alone:3:node1", ROLE_PRIMARY},
	    {"primary", "5.2:alone:3:node1", "5.1:majority:3:node1", "5.2:alone:3:node1", ROLE_PRIMARY},
	    {"primary", "5.1:majority:3:node1", "6.1:majority:3:node2", "6.1:majority:3:node2", ROLE_PRIMARY},
	    {"replica", "5.2:alone:3:node2", "5.3:majority:3:node2", "5.3:majority:3:node2", ROLE_REPLICA},
	};
	char dir[] = "/tmp/systole-publish.XXXXXX";
	struct context ctx = context_of("db", 3);
	struct facts facts = {0};
	struct error err = {0};

	assert_non_null(mkdtemp(dir));
	ctx.run_dir = ctx.state_dir = dir;
	ctx.paths[NOTE_LOCAL] = str_printf("%s/local", dir);
	ctx.paths[NOTE_SPARE] = str_printf("%s/spare", dir);
	for (size_t i = 0; i < countof(cases); i++) {
		struct local_state local;
		_cleanup_free_ char *text = str_printf("promised=5 primary_epoch=5 role=%s record=%s\n", cases[i].role, cases[i].record);

		assert_int_equal(file_write(ctx.paths[NOTE_LOCAL], text, 0600, &err), 0);
		property = cases[i].property;
		if (property_keep(&ctx, &err) || local_read(&ctx, &local, &err))
			fail_msg("%s", err.sentence);
		_cleanup_free_ char *record = record_format(&local.record);
		assert_string_equal(record, cases[i].wanted);
		assert_int_equal(local.role, cases[i].left);
	}
	_cleanup_free_ char *lock = str_printf("%s/.lock", dir);
	assert_int_equal(file_remove(note_path(&ctx, NOTE_SPARE), &err), 0);
	assert_int_equal(file_remove(ctx.paths[NOTE_LOCAL], &err) || file_remove(lock, &err) || rmdir(dir), 0);
	context_end(&ctx, &facts);
}

TEST(a_node_publishes_its_version_and_only_a_well_formed_one_is_read)
{
	struct context ctx = context_of("db", 3);
	struct facts facts = {0};
	_cleanup_free_ char *own = state_text(&ctx.config, &facts, true);
	const struct {
		const char *state, *version;
	} rows[] = {
	    {own, PACKAGE_VERSION},
	    {STATE " systole=1.2.0~rc1", "1.2.0~rc1"},
	    {STATE, nullptr},
	    {STATE " systole=", nullptr},
	    {STATE " systole=1\"}", nullptr},
	    {STATE " systole=12345678901234567890123456789012345678901", nullptr},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_(fields_clear) struct fields fields = {0};
		assert_true(fields_parse(rows[i].state, &fields));
		if (rows[i].version)
			assert_string_equal(peer_version(&fields), rows[i].version);
		else
			assert_null(peer_version(&fields));
	}
	context_end(&ctx, &facts);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_report_of_another_resource_is_no_state),
	    cmocka_unit_test(states_and_reports_of_two_resources_have_an_attribute_each),
	    cmocka_unit_test(a_state_of_another_resource_is_no_report),
	    cmocka_unit_test(a_report_that_was_written_over_is_published_again),
	    cmocka_unit_test(a_state_of_another_resource_does_not_say_that_two_nodes_are_in_step),
	    cmocka_unit_test(a_replica_looks_for_the_next_record_soon_while_a_voter_is_not_named),
	    cmocka_unit_test(a_replica_says_that_its_disk_takes_no_writes),
	    cmocka_unit_test(a_replica_tells_the_others_that_its_applier_has_an_error),
	    cmocka_unit_test(a_diverged_replica_names_its_row_error_also_after_a_restart),
	    cmocka_unit_test(an_update_that_has_timed_out_may_have_happened_and_is_corrected),
	    cmocka_unit_test(a_copy_counts_as_data_only_when_it_has_its_position),
	    cmocka_unit_test(what_people_have_given_up_is_read_in_the_cluster_property),
	    cmocka_unit_test(a_node_publishes_its_version_and_only_a_well_formed_one_is_read),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
