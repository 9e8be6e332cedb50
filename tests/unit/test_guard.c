/* What the guard does, and Corosync's times that this goes by. */
#include "core/health/decide_guard.h"
#include "core/setup/nodelist.h"
#include "unit.h"

#define CUT_OFF .primary = true, .quorum = TRI_NO, .freezes = true

TEST(it_does_the_mildest_that_bounds_stale_reads)
{
	static const struct {
		struct guard_facts facts;
		enum guard_action action;
		bool ends_pacemaker;
	} rows[] = {
	    {{.primary = true, .quorum = TRI_YES}, GUARD_SERVE, false},
	    {{.primary = true, .quorum = TRI_YES, .frozen_ms = 15000}, GUARD_SERVE, false},
	    {{.primary = true, .unsure_ms = 30000}, GUARD_SERVE, false},
	    {{.primary = true, .frozen_ms = 60000}, GUARD_SERVE, false},
	    {{CUT_OFF}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .irreplaceable = true}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .unchallenged = true, .followers_unknown = true}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .followed = true, .suspended_ms = 90000}, GUARD_SERVE, false},
	    {{CUT_OFF, .suspended_ms = 70000}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .suspended_ms = 75000}, GUARD_REFUSE, false},
	    {{CUT_OFF, .local_failed_ms = 3000}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .local_failed_ms = 4000}, GUARD_STEP_DOWN, false},
	    {{.primary = true, .quorum = TRI_YES, .lost = true}, GUARD_STEP_DOWN, false},
	    {{.primary = true, .quorum = TRI_YES, .lost = true, .fenced = true}, GUARD_STEP_DOWN, false},
	    {{CUT_OFF, .filter_failed = true}, GUARD_STEP_DOWN, false},
	    {{CUT_OFF, .followed = true, .superseded = true}, GUARD_STEP_DOWN, false},
	    {{CUT_OFF, .fenced = true}, GUARD_SUSPEND, false},
	    {{CUT_OFF, .fenced = true, .filter_failed = true}, GUARD_SERVE, false},
	    {{CUT_OFF, .fenced = true, .suspended_ms = 1, .superseded = true}, GUARD_STEP_DOWN, false},
	    {{.primary = true, .quorum = TRI_NO, .fenced = true}, GUARD_SERVE, false},
	    {{.primary = true, .fenced = true, .freezes = true, .corosync_hangs = true, .pacemaker_gone = true}, GUARD_SERVE, false},
	    {{.primary = true, .quorum = TRI_YES, .doubted = true}, GUARD_SUSPEND, false},
	    {{.primary = true, .corosync_hangs = true}, GUARD_SUSPEND, false},
	    {{.primary = true, .unsure_ms = 40000}, GUARD_SUSPEND, false},
	    {{.primary = true, .unsure_ms = 40000, .followed = true}, GUARD_SERVE, false},
	    {{.quorum = TRI_NO}, GUARD_STEP_DOWN, false},
	    {{.quorum = TRI_YES, .doubted = true}, GUARD_SERVE, false},
	    {{.primary = true, .quorum = TRI_YES, .superseded = true}, GUARD_STEP_DOWN, false},
	    {{.primary = true, .quorum = TRI_YES, .pacemaker_gone = true}, GUARD_STEP_DOWN, false},
	    {{.primary = true, .quorum = TRI_YES, .frozen_ms = 20000}, GUARD_STEP_DOWN, true},
	};
	static const enum management managed[] = {MANAGEMENT_UNKNOWN, MANAGEMENT_HERE};
	for (size_t i = 0; i < countof(rows); i++)
		for (size_t n = 0; n < countof(managed); n++) {
			struct guard_facts facts = rows[i].facts;
			facts.management = managed[n];
			struct guard_verdict verdict = decide_guard(&facts);
			assert_int_equal(verdict.action, rows[i].action);
			assert_int_equal(verdict.why != nullptr, verdict.action != GUARD_SERVE);
			assert_int_equal(verdict.ends_pacemaker, rows[i].ends_pacemaker);
		}
}

#define STOPPED .primary = true, .quorum = TRI_YES, .pacemaker_gone = true

TEST(in_maintenance_it_keeps_a_primary_until_another_may_have_been_elected)
{
	static const struct {
		struct guard_facts facts;
		enum guard_action node, cluster; /* in the maintenance of this node, and of the whole cluster */
	} rows[] = {
	    {{.primary = true, .quorum = TRI_YES}, GUARD_SERVE, GUARD_SERVE},
	    {{.primary = true, .quorum = TRI_YES, .frozen_ms = 20000}, GUARD_SERVE, GUARD_SERVE},
	    /* An administrator has stopped Pacemaker, and in some rows Corosync too. */
	    {{STOPPED, .followed = true}, GUARD_SERVE, GUARD_SERVE},
	    {{STOPPED}, GUARD_SUSPEND, GUARD_SERVE},
	    {{STOPPED, .irreplaceable = true}, GUARD_SERVE, GUARD_SERVE},
	    {{STOPPED, .fenced = true, .freezes = true}, GUARD_SERVE, GUARD_SERVE},
	    {{.primary = true, .pacemaker_gone = true, .unsure_ms = 90000}, GUARD_SUSPEND, GUARD_SERVE},
	    {{.primary = true, .pacemaker_gone = true, .unsure_ms = 90000, .followed = true}, GUARD_SERVE, GUARD_SERVE},
	    /* He has stopped them on the other nodes, or the network is cut. */
	    {{CUT_OFF, .followed = true}, GUARD_SERVE, GUARD_SERVE},
	    {{CUT_OFF, .irreplaceable = true}, GUARD_SERVE, GUARD_SERVE},
	    {{CUT_OFF}, GUARD_SUSPEND, GUARD_SUSPEND},
	    {{CUT_OFF, .unchallenged = true}, GUARD_SUSPEND, GUARD_SERVE},
	    {{CUT_OFF, .followers_unknown = true}, GUARD_SERVE, GUARD_SERVE},
	    {{CUT_OFF, .followers_unknown = true, .suspended_ms = 1}, GUARD_SUSPEND, GUARD_SUSPEND},
	    {{CUT_OFF, .fenced = true}, GUARD_SUSPEND, GUARD_SUSPEND},
	    {{CUT_OFF, .suspended_ms = 75000}, GUARD_REFUSE, GUARD_REFUSE},
	    {{.primary = true, .corosync_hangs = true}, GUARD_SUSPEND, GUARD_SUSPEND},
	    /* The server has died, and the virtual IP is still here. */
	    {{.quorum = TRI_NO}, GUARD_STEP_DOWN, GUARD_STEP_DOWN},
	    {{.quorum = TRI_YES, .pacemaker_gone = true}, GUARD_STEP_DOWN, GUARD_SERVE},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		struct guard_facts node = rows[i].facts, cluster = rows[i].facts;
		node.management = MANAGEMENT_ELSEWHERE;
		cluster.management = MANAGEMENT_NOWHERE;
		assert_int_equal(decide_guard(&node).action, rows[i].node);
		assert_int_equal(decide_guard(&cluster).action, rows[i].cluster);
		assert_false(decide_guard(&node).ends_pacemaker || decide_guard(&cluster).ends_pacemaker);
	}
}

TEST(in_maintenance_a_later_epoch_ends_the_primary_whatever_else_is_so)
{
	for (enum management management = MANAGEMENT_ELSEWHERE; management <= MANAGEMENT_NOWHERE; management++)
		for (unsigned int bits = 0; bits < 64; bits++) {
			const struct guard_facts facts = {.management = management,
							  .primary = true,
							  .superseded = true,
							  .quorum = tri_of(bits & 1),
							  .fenced = bits & 2,
							  .pacemaker_gone = bits & 4,
							  .followed = bits & 8,
							  .irreplaceable = bits & 16,
							  .suspended_ms = bits & 32};
			assert_int_equal(decide_guard(&facts).action, GUARD_STEP_DOWN);
		}
}

#define NODES "}\nnodelist {\nnode {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\nnode {\nring0_addr: c\n}\n}\n"

TEST(the_times_are_those_of_corosync)
{
	struct totem totem = corosync_facts("totem {\n\ttoken: 1000\r\n# token: 9\r\n\ttoken_retransmit: 238\r\n" NODES).totem;
	assert_true(totem.token_ms == 1650 && totem.consensus_ms == 1980);
	totem = corosync_facts("totem {\ntoken_coefficient: 0\nconsensus:5000\n" NODES).totem;
	assert_true(totem.token_ms == 3000 && totem.consensus_ms == 5000);
	assert_true(totem_of_cmap("runtime.config.totem.consensus (u32) = 600\nruntime.config.totem.token (u32) = 500\n"
				  "runtime.config.totem.token_warning (u32) = 75\n",
				  &totem));
	assert_true(totem.token_ms == 500 && totem.consensus_ms == 600);
	assert_false(totem_of_cmap("Failed to initialize the cmap API", &totem));
}

TEST(a_random_file_gives_no_time_beyond_a_day)
{
	static const char *const parts[] = {"token", "_coefficient", "consensus", ":", " ", "\n", "999999", "-", "ring0_addr", "\xff"};
	unsigned int seed = 1;
	for (int i = 0; i < 100000; i++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		strbuf_add(&text, "totem {\n");
		for (int n = rand_r(&seed) % 12; n > 0; n--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % countof(parts)]);
		struct totem totem = corosync_facts(text.text).totem;
		assert_true(totem.token_ms + totem.consensus_ms < 86400000);
	}
}

TEST(local_clients_are_stopped_only_where_another_primary_can_run_meanwhile)
{
	assert_int_equal(decide_guard(&(struct guard_facts){CUT_OFF}).local, GUARD_LOCAL_SUSPEND);
	assert_int_equal(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 2000}).local, GUARD_LOCAL_CLOSE);
	assert_int_equal(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 90000}).local, GUARD_LOCAL_CLOSE);
	assert_int_equal(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 9000, .followed = true}).local, GUARD_LOCAL_SERVE);
	assert_int_equal(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 9000, .fenced = true}).local, GUARD_LOCAL_SERVE);
}

TEST(the_other_nodes_are_barred_unless_enough_voters_know_of_no_election)
{
	assert_false(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 1999}).bars_peers);
	assert_true(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 2000}).bars_peers);
	assert_true(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 90000}).bars_peers);
	assert_false(decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 9000, .fenced = true}).bars_peers);
	const struct guard_verdict answered = decide_guard(&(struct guard_facts){CUT_OFF, .suspended_ms = 9000, .unchallenged = true});
	assert_true(answered.action == GUARD_SUSPEND && !answered.bars_peers);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(it_does_the_mildest_that_bounds_stale_reads),
	    cmocka_unit_test(in_maintenance_it_keeps_a_primary_until_another_may_have_been_elected),
	    cmocka_unit_test(in_maintenance_a_later_epoch_ends_the_primary_whatever_else_is_so),
	    cmocka_unit_test(the_times_are_those_of_corosync),
	    cmocka_unit_test(a_random_file_gives_no_time_beyond_a_day),
	    cmocka_unit_test(local_clients_are_stopped_only_where_another_primary_can_run_meanwhile),
	    cmocka_unit_test(the_other_nodes_are_barred_unless_enough_voters_know_of_no_election),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
