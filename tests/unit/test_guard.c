/* When a node without fencing takes itself out, and Corosync's times that this goes by. */
#include "core/config/totem.h"
#include "core/health/decide_guard.h"
#include "unit.h"

TEST(it_steps_down_outside_of_the_cluster_and_never_in_maintenance)
{
	static const struct {
		struct guard_facts facts;
		bool steps_down, ends_pacemaker;
	} rows[] = {
	    {{.quorum = TRI_YES}, false, false},
	    {{.quorum = TRI_YES, .frozen_ms = 15000}, false, false},
	    {{.unsure_ms = 30000}, false, false},
	    {{.frozen_ms = 60000}, false, false},
	    {{.quorum = TRI_NO}, true, false},
	    {{.corosync_hangs = true}, true, false},
	    {{.unsure_ms = 40000}, true, false},
	    {{.quorum = TRI_YES, .superseded = true}, true, false},
	    {{.quorum = TRI_YES, .pacemaker_gone = true}, true, false},
	    {{.quorum = TRI_YES, .frozen_ms = 20000}, true, true},
	};
	static const enum tri managed[] = {TRI_UNKNOWN, TRI_YES, TRI_NO};
	for (size_t i = 0; i < ARRAY_LENGTH(rows); i++)
		for (size_t n = 0; n < ARRAY_LENGTH(managed); n++) {
			struct guard_facts facts = rows[i].facts;
			facts.managed = managed[n];
			struct guard_verdict verdict = decide_guard(&facts);
			assert_int_equal(verdict.why != NULL, rows[i].steps_down && managed[n] != TRI_NO);
			assert_int_equal(verdict.ends_pacemaker, rows[i].ends_pacemaker && managed[n] != TRI_NO);
		}
}

#define NODES "ring0_addr: a\nring0_addr: b\nring0_addr: c\n"

TEST(the_times_are_those_of_corosync)
{
	struct totem totem = totem_of_file("\ttoken: 1000\r\n# token: 9\r\n\ttoken_retransmit: 238\r\n" NODES);
	assert_true(totem.token_ms == 1650 && totem.consensus_ms == 1980);
	totem = totem_of_file("token_coefficient: 0\nconsensus:5000\n" NODES);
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
		for (int n = rand_r(&seed) % 12; n > 0; n--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % ARRAY_LENGTH(parts)]);
		struct totem totem = totem_of_file(text.text);
		assert_true(totem.token_ms + totem.consensus_ms < 86400000);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(it_steps_down_outside_of_the_cluster_and_never_in_maintenance),
	    cmocka_unit_test(the_times_are_those_of_corosync),
	    cmocka_unit_test(a_random_file_gives_no_time_beyond_a_day),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
