/* What counts as a replica's progress from one monitor to the next. */
#include "unit.h"

#include <unistd.h>

#include "core/health/decide_progress.h"
#include "io/clock.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/observe/progress.h"

#define REPLICA "local_role=replica worker=no server.has_source=yes server.applier=running "

static char dir[] = "/tmp/test-distance-XXXXXX";
static struct context ctx;

/* Tells whether a monitor reports a stall, while the primary has 0-1-40. */
static bool is_stalled(const char *line)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	assert_int_equal(facts_parse(line, GTID_FLAVOUR_MARIADB, &facts, nullptr), 0);
	facts.server.flavour = GTID_FLAVOUR_MARIADB;
	assert_int_equal(note_set(&ctx, NOTE_PROBED, "0-1-40", nullptr), 0);
	return progress_observe(&ctx, &facts).step != STEP_NONE;
}

/* Tells whether a replica that had received nothing of what it lacks is stalled at the next monitor, which is late. */
static bool is_stalled_later(const char *line)
{
	note_remove(&ctx, NOTE_DISTANCE);
	assert_false(is_stalled(REPLICA "server.executed=0-1-9 server.received=0-1-9"));
	clock_pause_ms(STALL_MS);
	return is_stalled(line);
}

TEST(transactions_that_have_just_arrived_are_no_stall)
{
	assert_false(is_stalled_later(REPLICA "server.executed=0-1-9 server.received=0-1-40"));
}

TEST(other_transactions_that_arrive_are_no_progress)
{
	assert_true(is_stalled_later(REPLICA "server.executed=0-1-9,1-1-5 server.received=0-1-9,1-1-8"));
}

TEST(arrivals_are_no_progress_while_the_appliers_stand)
{
	assert_true(is_stalled_later(REPLICA "server.executed=0-1-9 server.received=0-1-20 grey.still_ms=4000 grey.lock_ms=4000"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(transactions_that_have_just_arrived_are_no_stall),
	    cmocka_unit_test(other_transactions_that_arrive_are_no_progress),
	    cmocka_unit_test(arrivals_are_no_progress_while_the_appliers_stand),
	};

	if (!mkdtemp(dir))
		return 1;
	ctx.run_dir = str_dup(dir);
	context_name_files(&ctx);
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
	note_remove(&ctx, NOTE_DISTANCE);
	note_remove(&ctx, NOTE_PROBED);
	store_close(&ctx);
	rmdir(dir);
	return failed;
}
