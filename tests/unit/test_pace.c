#include <stdio.h>

#include "core/health/throttle.h"
#include "unit.h"

enum {
	TICK_MS = 1100,
	LIMIT_MS = 2000,
	REPLICAS = 2,
};

/* A primary whose clients would write `natural` commits a second, and replicas that apply so many. */
struct world {
	uint64_t clients, natural, speed[REPLICAS];
	uint64_t now_ms, written, applied[REPLICAS], unslowed;
	bool stopped[REPLICAS];
	struct pace pace;
};

static void load_run(struct world *world)
{
	/* Each client waits for its commit, in microseconds. */
	uint64_t takes_us = world->clients * 1000000 / world->natural + world->pace.delay_us;
	world->written += world->clients * 1000 * TICK_MS / takes_us;
	world->now_ms += TICK_MS;
	for (size_t i = 0; i < REPLICAS; i++) {
		uint64_t able = world->applied[i] + (world->stopped[i] ? 0 : world->speed[i] * TICK_MS / 1000);
		world->applied[i] = able < world->written ? able : world->written;
	}
}

static void monitor_run(struct world *world)
{
	struct pace next = {.at_ms = world->now_ms, .written = world->written};
	if (!pace_due(&world->pace, world->now_ms, world->written, LIMIT_MS))
		return;
	for (size_t i = 0; i < REPLICAS; i++) {
		struct pace_replica *replica = pace_add(&next, i ? "db3" : "db2", "10.0.0.2", 3306);
		replica->seen = true;
		replica->stopped = world->stopped[i];
		replica->behind = world->written - world->applied[i];
	}
	pace_next(&world->pace, &next, LIMIT_MS);
	pace_clear(&world->pace);
	world->pace = next;
	world->unslowed += !next.delay_us;
}

static void seconds_pass(struct world *world, uint64_t seconds)
{
	for (uint64_t end_ms = world->now_ms + seconds * 1000; world->now_ms < end_ms;) {
		load_run(world);
		monitor_run(world);
	}
}

/* What a failover would have to apply, in milliseconds. */
static uint64_t backlog_ms(const struct world *world)
{
	uint64_t least = UINT64_MAX;
	for (size_t i = 0; i < REPLICAS; i++)
		if ((world->written - world->applied[i]) * 1000 / world->speed[i] < least)
			least = (world->written - world->applied[i]) * 1000 / world->speed[i];
	return least;
}

TEST(the_backlog_is_bounded_and_commits_go_on_as_fast_as_the_replicas)
{
	static const uint64_t clients[] = {2, 16, 64, 300};
	for (size_t i = 0; i < countof(clients); i++) {
		struct world world = {.clients = clients[i], .natural = 2000, .speed = {500, 700}};
		seconds_pass(&world, 60);
		uint64_t most = 0, before = world.written;
		for (unsigned int second = 0; second < 240; second++) {
			seconds_pass(&world, 1);
			most = backlog_ms(&world) > most ? backlog_ms(&world) : most;
		}
		if (most > LIMIT_MS || world.written - before < 240 * 700 * 8 / 10)
			fail_msg("%llu clients: %llu ms to apply, %llu commits", (unsigned long long)clients[i], (unsigned long long)most,
				 (unsigned long long)(world.written - before));
		pace_clear(&world.pace);
	}
}

/* Ten times what the replicas apply, at any moment between two looks. */
TEST(a_sudden_peak_leaves_a_few_seconds_of_its_writes)
{
	for (uint64_t calm = 20; calm < 26; calm++) {
		struct world world = {.clients = 8, .natural = 20, .speed = {200, 200}};
		seconds_pass(&world, calm);
		world.natural = 2000;
		for (unsigned int second = 0; second < 60; second++) {
			seconds_pass(&world, 1);
			assert_true(world.written - world.applied[0] <= 2 * world.natural);
		}
		assert_true(backlog_ms(&world) <= LIMIT_MS);
		pace_clear(&world.pace);
	}
}

TEST(a_slow_replica_beside_a_fast_one_slows_nobody)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {200, 2500}};
	seconds_pass(&world, 120);
	assert_int_equal(world.pace.delay_us, 0);
	assert_true(world.unslowed > 10);
	assert_true(world.written >= 120 * 2000);
	pace_clear(&world.pace);
}

TEST(a_replica_that_is_new_may_keep_up_until_the_next_look_says_otherwise)
{
	struct pace looks[] = {{.at_ms = 1000, .written = 1000}, {.at_ms = 2000, .written = 3000}, {.at_ms = 3000, .written = 5000}};
	for (size_t i = 0; i < countof(looks); i++) {
		for (size_t j = 0; j < (i ? REPLICAS : 1); j++) {
			struct pace_replica *replica = pace_add(&looks[i], j ? "db3" : "db2", "10.0.0.2", 3306);
			replica->seen = true;
			replica->behind = 3 + 1800 * (i - j);
		}
		if (i)
			pace_next(&looks[i - 1], &looks[i], LIMIT_MS);
	}
	assert_int_equal(looks[1].delay_us, 0);
	assert_true(looks[2].delay_us > 0);
	for (size_t i = 0; i < countof(looks); i++)
		pace_clear(&looks[i]);
}

TEST(commits_go_on_while_all_replicas_stand_still)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {500, 700}};
	seconds_pass(&world, 60);
	uint64_t before = world.written;
	world.speed[0] = world.speed[1] = 0;
	seconds_pass(&world, 60);
	assert_true(world.written - before >= 60 * 250 && world.written - before <= 60 * 500);
	world.speed[0] = 500;
	world.speed[1] = 700;
	seconds_pass(&world, 120);
	assert_true(backlog_ms(&world) <= LIMIT_MS);
	pace_clear(&world.pace);
}

TEST(nothing_is_slowed_any_more_once_the_load_has_gone)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {500, 700}};
	seconds_pass(&world, 60);
	assert_true(world.pace.delay_us > 0);
	world.natural = 100;
	seconds_pass(&world, 20);
	assert_int_equal(world.pace.delay_us, 0);
	pace_clear(&world.pace);
}

TEST(replicas_that_do_not_answer_change_nothing_and_without_any_none_is_waited_for)
{
	struct pace before = {.at_ms = 1000, .written = 1000, .delay_us = 20000}, now = {.at_ms = 2000, .written = 3000};
	pace_add(&before, "db2", "db2", 3306)->speed = 500;
	pace_add(&now, "db2", "db2", 3306);
	pace_next(&before, &now, LIMIT_MS);
	assert_int_equal(now.delay_us, 20000);
	assert_int_equal(now.replicas[0].speed, 500);
	pace_clear(&now);
	now = (struct pace){.at_ms = 2000, .written = 3000};
	pace_next(&before, &now, LIMIT_MS);
	assert_int_equal(now.delay_us, 0);
	pace_clear(&before);
}

/* What it has applied while there was next to nothing says little of its speed. */
TEST(a_few_transactions_on_their_way_slow_nobody_unless_they_stay_behind)
{
	struct pace looks[] = {{.at_ms = 1000, .written = 10}, {.at_ms = 6000, .written = 40}, {.at_ms = 7000, .written = 70}};
	for (size_t i = 0; i < countof(looks); i++) {
		struct pace_replica *replica = pace_add(&looks[i], "db2", "db2", 3306);
		replica->seen = true;
		replica->behind = 25 * i;
		if (i)
			pace_next(&looks[i - 1], &looks[i], LIMIT_MS);
	}
	assert_int_equal(looks[1].delay_us, 0);
	assert_true(looks[2].delay_us > 0);
	for (size_t i = 0; i < countof(looks); i++)
		pace_clear(&looks[i]);
}

TEST(replicas_are_asked_when_something_was_written)
{
	struct pace before = {.at_ms = 1000, .written = 1000};
	assert_false(pace_due(&before, 60000, 1000, LIMIT_MS));
	assert_false(pace_due(&before, 2000, 1001, LIMIT_MS));
	assert_true(pace_due(&before, 60000, 1001, LIMIT_MS));
	before.delay_us = 1;
	assert_true(pace_due(&before, 2000, 1000, LIMIT_MS));
	assert_false(pace_due(&before, 1001, 1001, LIMIT_MS));
}

/* The primary looks at the first replica alone. How long that took. */
static uint64_t hand_over(struct world *world, uint64_t patience_ms)
{
	for (uint64_t began_ms = world->now_ms;; load_run(world)) {
		struct pace next = {.at_ms = world->now_ms, .written = world->written};
		struct pace_replica *successor = pace_add(&next, "db2", "10.0.0.2", 3306);
		successor->seen = true;
		successor->behind = world->written - world->applied[0];
		pace_next(&world->pace, &next, 0);
		pace_clear(&world->pace);
		world->pace = next;
		if (!pace_awaits(successor, began_ms + patience_ms - world->now_ms))
			return world->now_ms - began_ms;
	}
}

TEST(the_slower_replica_catches_up_when_it_is_to_take_over)
{
	static const uint64_t clients[] = {2, 16, 64};
	for (size_t i = 0; i < countof(clients); i++) {
		struct world world = {.clients = clients[i], .natural = 2000, .speed = {680, 700}};
		seconds_pass(&world, 300);
		assert_true(world.written - world.applied[0] > 5 * world.speed[0]);
		assert_true(hand_over(&world, 45000) > 0);
		assert_true(world.written - world.applied[0] <= world.speed[0] / 4);
		pace_clear(&world.pace);
	}
}

TEST(nothing_is_slowed_for_one_that_is_ready_or_would_not_be_in_time)
{
	struct world ready = {.clients = 16, .natural = 2000, .speed = {2500, 2500}},
		     far = {.clients = 16, .natural = 2000, .speed = {200, 2500}};
	seconds_pass(&ready, 60);
	seconds_pass(&far, 60);
	assert_int_equal(hand_over(&ready, 45000), 0);
	assert_int_equal(hand_over(&far, 45000), 0);
	pace_clear(&ready.pace);
	pace_clear(&far.pace);
}

static const char text[] =
    "at=5 written=6 delay=7 configured_delay=8 configured_count=9 slowed=10\n"
    "name=db2 address=fe80::1 port=3306 behind=11 speed=12\nname=db3 address=db3.example port=3307 behind=0 speed=0\n";

TEST(what_a_monitor_leaves_comes_back_as_it_was)
{
	struct pace pace;
	assert_true(pace_parse(text, &pace));
	assert_int_equal(pace.count, 2);
	assert_int_equal(pace.configured_count, 9);
	assert_int_equal(pace_find(&pace, "db3")->port, 3307);
	_cleanup_free_ char *again = pace_format(&pace);
	assert_string_equal(again, text);
	pace_clear(&pace);
}

/* A file that was half written, or is of another version. */
TEST(anything_else_is_no_pace_at_all)
{
	struct pace pace;
	unsigned int state = 1, taken = 0;
	assert_false(pace_parse(nullptr, &pace));
	assert_false(pace_parse("", &pace));
	assert_false(pace_parse("at=5\n", &pace));
	for (unsigned int seed = 0; seed < 20000; seed++) {
		char broken[sizeof(text)];
		memcpy(broken, text, sizeof(text));
		for (unsigned int i = 0; i <= seed % 3; i++) {
			state = state * 1103515245 + 12345;
			broken[(state >> 16) % (sizeof(text) - 1)] = (char)(state >> 8);
		}
		if (pace_parse(broken, &pace)) {
			_cleanup_free_ char *again = pace_format(&pace);
			struct pace twice;
			assert_true(pace_parse(again, &twice));
			pace_clear(&twice);
			taken++;
		} else {
			assert_int_equal(pace.count, 0);
		}
		pace_clear(&pace);
	}
	assert_true(taken > 0 && taken < 20000);
}

TEST(every_delay_is_a_multiple_of_ten)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {500, 700}};
	for (unsigned int second = 0; second < 60; second++) {
		seconds_pass(&world, 1);
		assert_int_equal(world.pace.delay_us % 10, 0);
	}
	assert_true(world.pace.delay_us > 0);
	pace_clear(&world.pace);
}

/* On a busy machine a login takes longer than the monitor waits. */
TEST(one_late_answer_of_the_fast_replica_slows_nobody_and_a_second_one_does)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {200, 2500}};
	seconds_pass(&world, 30);
	for (unsigned int missed = 1; missed <= 2; missed++) {
		load_run(&world);
		struct pace next = {.at_ms = world.now_ms, .written = world.written};
		struct pace_replica *slow = pace_add(&next, "db2", "10.0.0.2", 3306);
		slow->seen = true;
		slow->behind = world.written - world.applied[0];
		(void)pace_add(&next, "db3", "10.0.0.3", 3306);
		pace_next(&world.pace, &next, LIMIT_MS);
		assert_int_equal(next.delay_us > 0, missed == 2);
		_cleanup_free_ char *kept = pace_format(&next);
		pace_clear(&next);
		pace_clear(&world.pace);
		assert_true(pace_parse(kept, &world.pace));
	}
	pace_clear(&world.pace);
}

TEST(a_replica_that_has_stopped_slows_nobody_and_ends_a_delay)
{
	struct world world = {.clients = 16, .natural = 2000, .speed = {500, 700}};
	seconds_pass(&world, 30);
	assert_true(world.pace.delay_us > 0);
	world.stopped[1] = true;
	seconds_pass(&world, 2);
	assert_int_equal(world.pace.count, 1);
	assert_true(world.pace.delay_us > 0);
	world.stopped[0] = true;
	seconds_pass(&world, 2);
	for (unsigned int second = 0; second < 60; second++) {
		assert_int_equal(world.pace.delay_us, 0);
		seconds_pass(&world, 1);
	}
	pace_clear(&world.pace);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_backlog_is_bounded_and_commits_go_on_as_fast_as_the_replicas),
	    cmocka_unit_test(a_sudden_peak_leaves_a_few_seconds_of_its_writes),
	    cmocka_unit_test(a_slow_replica_beside_a_fast_one_slows_nobody),
	    cmocka_unit_test(a_replica_that_is_new_may_keep_up_until_the_next_look_says_otherwise),
	    cmocka_unit_test(commits_go_on_while_all_replicas_stand_still),
	    cmocka_unit_test(nothing_is_slowed_any_more_once_the_load_has_gone),
	    cmocka_unit_test(replicas_that_do_not_answer_change_nothing_and_without_any_none_is_waited_for),
	    cmocka_unit_test(a_few_transactions_on_their_way_slow_nobody_unless_they_stay_behind),
	    cmocka_unit_test(replicas_are_asked_when_something_was_written),
	    cmocka_unit_test(the_slower_replica_catches_up_when_it_is_to_take_over),
	    cmocka_unit_test(nothing_is_slowed_for_one_that_is_ready_or_would_not_be_in_time),
	    cmocka_unit_test(what_a_monitor_leaves_comes_back_as_it_was),
	    cmocka_unit_test(anything_else_is_no_pace_at_all),
	    cmocka_unit_test(every_delay_is_a_multiple_of_ten),
	    cmocka_unit_test(one_late_answer_of_the_fast_replica_slows_nobody_and_a_second_one_does),
	    cmocka_unit_test(a_replica_that_has_stopped_slows_nobody_and_ends_a_delay),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
