/* The lag in seconds, from samples of the source's position. */
#include <stdio.h>

#include "cli/metrics/lag.h"
#include "unit.h"

#define UNKNOWN UINT64_MAX

static uint64_t lag_of(const char *text, uint64_t applied)
{
	struct lag_samples samples;
	uint64_t ms;
	lag_samples_parse(text, &samples);
	return lag_estimate_ms(&samples, applied, &ms) ? ms : UNKNOWN;
}

TEST(a_replica_that_has_everything_has_no_lag)
{
	assert_int_equal(lag_of("1000 50\n", 50), 0);
	assert_int_equal(lag_of("1000 50\n9000000 50\n", 50), 0);
}

TEST(the_lag_of_a_stopped_replica_grows_also_after_the_last_write)
{
	assert_int_equal(lag_of("0 100\n30000 400\n", 199), 20000);
	assert_int_equal(lag_of("0 100\n30000 400\n600000 400\n", 199), 590000);
}

TEST(the_first_write_after_a_quiet_night_is_not_hours_old)
{
	assert_int_equal(lag_of("0 100\n36000000 100\n36030000 101\n", 100), 0);
}

TEST(a_lag_that_no_samples_enclose_is_unknown)
{
	assert_int_equal(lag_of(nullptr, 0), UNKNOWN);
	assert_int_equal(lag_of("1000 50\n31000 60\n", 49), UNKNOWN);
	assert_int_equal(lag_of("0 50\n3600000 60\n", 55), UNKNOWN);
}

TEST(samples_of_a_history_that_was_reset_are_dropped)
{
	assert_int_equal(lag_of("0 100\n30000 400\n60000 7\n", 5), UNKNOWN);
	assert_int_equal(lag_of("0 100\n30000 400\n60000 7\n", 7), 0);
}

TEST(a_year_of_samples_tells_every_lag_within_a_tenth)
{
	struct lag_samples samples = {0};
	uint64_t runs = 365 * 2880, ms;
	/* Writes come in bursts, so that interpolation alone cannot be right. */
	for (uint64_t run = 0; run <= runs; run += run < runs - 30000 ? 100 : 1)
		lag_samples_add(&samples, run * 30000, run / 1000 * 1000000 + run);
	for (uint64_t ago = 1; ago < runs; ago += ago / 3 + 1) {
		uint64_t run = runs - ago, slack = 30000 + ago * 3000;
		assert_true(lag_estimate_ms(&samples, run / 1000 * 1000000 + run, &ms));
		assert_true(ms + slack >= ago * 30000 && ms <= ago * 30000 + slack);
	}
}

TEST(any_text_gives_samples_that_are_read_as_they_are_written)
{
	unsigned int seed = 71;
	for (int round = 0; round < 20000; round++) {
		struct lag_samples first, second;
		struct strbuf made = {0};
		uint64_t ms;
		for (int lines = rand_r(&seed) % 20; lines--;)
			strbuf_addf(&made, "%d %d\n", rand_r(&seed) % 100, rand_r(&seed) % 100);
		if (made.length && round % 2)
			made.text[(size_t)rand_r(&seed) % made.length] = (char)rand_r(&seed);
		_cleanup_free_ char *text = strbuf_take(&made);
		lag_samples_parse(text, &first);
		_cleanup_free_ char *written = lag_samples_format(&first);
		lag_samples_parse(written, &second);
		assert_int_equal(first.count, second.count);
		assert_memory_equal(first.items, second.items, first.count * sizeof(*first.items));
		if (lag_estimate_ms(&first, (uint64_t)rand_r(&seed) % 100, &ms))
			assert_true(ms <= first.items[first.count - 1].at_ms - first.items[0].at_ms);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_replica_that_has_everything_has_no_lag),
	    cmocka_unit_test(the_lag_of_a_stopped_replica_grows_also_after_the_last_write),
	    cmocka_unit_test(the_first_write_after_a_quiet_night_is_not_hours_old),
	    cmocka_unit_test(a_lag_that_no_samples_enclose_is_unknown),
	    cmocka_unit_test(samples_of_a_history_that_was_reset_are_dropped),
	    cmocka_unit_test(a_year_of_samples_tells_every_lag_within_a_tenth),
	    cmocka_unit_test(any_text_gives_samples_that_are_read_as_they_are_written),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
