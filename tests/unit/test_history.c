/* What a change of the primary took, and why: as it is measured, written beside the mark, read again, and told. */
#include "core/report/awaited.h"
#include "core/report/history.h"
#include "unit.h"

static struct change measured(struct moments moments)
{
	struct change change = {0};
	change_measure(&change, &moments);
	return change;
}

/* written, noticed, begun, promoting, opened, served, applied in the election, and later */
#define DEAD_NODE                                          \
	{                                                  \
		1000, 5000, 5060, 5160, 5200, 5700, 40, 10 \
	}

static void assert_took(const struct change *change, const uint64_t wanted[PHASE_COUNT])
{
	for (size_t i = 0; i < PHASE_COUNT; i++)
		if (change->took_ms[i] != wanted[i])
			fail_msg("%s: %llu", phase_name(i), (unsigned long long)change->took_ms[i]);
}

TEST(the_phases_are_the_pause_of_writes)
{
	struct change change = measured((struct moments)DEAD_NODE);
	assert_took(&change, (const uint64_t[]){4000, 60, 60, 50, 30, 500});
	assert_int_equal(change_pause(&change), 4700);
}

TEST(a_switchover_is_noticed_before_the_last_write)
{
	struct change change = measured((struct moments){2000, 1900, 2100, 2150, 2200, 2300, 0, 0});
	assert_took(&change, (const uint64_t[]){0, 100, 50, 0, 50, 100});
	assert_int_equal(change_pause(&change), 300);
}

static uint64_t pause_after_silence(struct ending ending)
{
	struct change change = measured((struct moments){1000, 7000, 7100, 7150, 7200, 7300, 0, 0});
	change.from = str_dup("db1");
	change_explain(&change, &ending);
	uint64_t pause = change_pause(&change);
	change_clear(&change);
	return pause;
}

TEST(an_idle_primary_is_open_until_a_planned_change_begins)
{
	assert_int_equal(pause_after_silence((struct ending){.moved = true}), 300);
	assert_int_equal(pause_after_silence((struct ending){.standby = true}), 300);
	assert_int_equal(pause_after_silence((struct ending){.gone = true}), 6300);
}

TEST(what_was_not_seen_is_not_known)
{
	struct change idle = measured((struct moments){0, 0, 100, 120, 150, 0, 0, 0});
	assert_took(&idle, (const uint64_t[]){PHASE_UNKNOWN, PHASE_UNKNOWN, 20, 0, 30, PHASE_UNKNOWN});
	assert_int_equal(change_pause(&idle), PHASE_UNKNOWN);
	/* Without a word before the election, all until then is one. */
	struct change sudden = measured((struct moments){1000, 0, 3000, 3010, 3020, 3030, 0, 0});
	assert_took(&sudden, (const uint64_t[]){2000, PHASE_UNKNOWN, 10, 0, 10, 10});
	assert_int_equal(change_pause(&sudden), 2030);
}

TEST(an_only_instance_begins_with_its_promotion)
{
	struct change change = measured((struct moments){0, 0, 130, 100, 150, 160, 0, 0});
	assert_took(&change, (const uint64_t[]){PHASE_UNKNOWN, PHASE_UNKNOWN, 0, 0, 20, 10});
}

static void assert_cause(const char *from, struct ending ending, const char *cause, const char *by)
{
	struct change change = {.from = str_dup(from)};
	change_explain(&change, &ending);
	if (!str_equal(change.cause, cause) || !str_equal(change.by, by))
		fail_msg("%s, by %s", change.cause ? change.cause : "-", change.by ? change.by : "-");
	change_clear(&change);
}

TEST(the_cause_is_what_was_seen_and_never_a_guess)
{
	assert_cause(nullptr, (struct ending){0}, "first start", "Pacemaker");
	assert_cause(nullptr, (struct ending){.adopted = "old1"}, "adoption from old1", "Pacemaker");
	assert_cause("db1", (struct ending){.adopted = "old1", .gone = true}, "db1 was lost", "Pacemaker");
	assert_cause("db1", (struct ending){.drill = true, .failure = "monitor: gone"}, "drill: db1 was crashed on purpose", "Pacemaker");
	assert_cause("db1", (struct ending){.drill = true, .fenced = true}, "drill: db1 failed and was fenced", "Pacemaker");
	assert_cause("db1", (struct ending){0}, "db1 was demoted, and no failure is on record", "Pacemaker");
	assert_cause("db1", (struct ending){.started = true}, "start after the database was stopped", "Pacemaker");
	assert_cause("db1", (struct ending){.started = true, .booted = true}, "start after a reboot or a power cut", "Pacemaker");
	assert_cause("db1", (struct ending){.moved = true}, "switchover from db1", "administrator");
	assert_cause("db1", (struct ending){.standby = true, .left = true}, "db1 went into standby", "administrator");
	assert_cause("db1", (struct ending){.left = true, .gone = true}, "Pacemaker was stopped on db1", "administrator");
	assert_cause("db1", (struct ending){.gone = true}, "db1 was lost", "Pacemaker");
	assert_cause("db1", (struct ending){.back = true}, "db1 was away, and is back", "Pacemaker");
	assert_cause("db1", (struct ending){.fenced = true, .left = true, .moved = true}, "db1 failed and was fenced", "Pacemaker");
	assert_cause("db1", (struct ending){.failure = "monitor: the server is gone: its process has ended; see /var/log/x", .moved = true},
		     "db1: the server is gone: its process has ended", "Pacemaker");
	assert_cause("db1", (struct ending){.fenced = true, .ill = "the disk of /srv does not answer: see to its storage"},
		     "db1: the disk of /srv does not answer", "Pacemaker");
	assert_cause("db1", (struct ending){.forced = true, .started = true, .booted = true},
		     "force-quorum: the missing nodes were declared lost", "administrator");
	assert_cause("db1", (struct ending){.other_site = true, .forced = true}, "this site has become the active one", "Pacemaker");
	struct ending killed = {.failure = "demote: writes could not be closed"};
	assert_cause("db1", killed, "db1: writes could not be closed", "Pacemaker");
	killed.moved = true;
	assert_cause("db1", killed, "switchover from db1", "administrator");
}

TEST(a_change_is_read_as_it_was_written)
{
	struct history history = {0};
	struct change change = measured((struct moments)DEAD_NODE);
	change.from = str_dup("db1");
	change_explain(&change, &(struct ending){.failure = "monitor: the server is gone: x"});
	_cleanup_free_ char *reason = change_format(&change);
	assert_string_equal(reason,
			    "took noticed=4000 fenced=60 elected=60 applied=50 opened=30 address=500 from=db1 closed=yes by=Pacemaker: "
			    "db1: the server is gone: x");
	history_add(&history, 7, "db2", "promotion", 1766390000);
	history_add(&history, 7, "db2", "promotion", 1766390001); /* it was tried twice */
	history_add(&history, 7, "db2", reason, 1766390002);
	history_add(&history, 7, "db2", "enough replicas are back", 1766390003);
	history_add(&history, 9, "db3", "promotion", 1766400000);
	assert_int_equal(history.count, 2);
	assert_int_equal(history.items[0].at, 1766390000);
	assert_took(&history.items[0], change.took_ms);
	assert_string_equal(history.items[0].from, "db1");
	assert_string_equal(history.items[0].cause, change.cause);
	/* Of a released agent, or one that has ended too soon. */
	assert_string_equal(history.items[1].from, "db2");
	assert_null(history.items[1].cause);
	assert_int_equal(change_pause(&history.items[1]), PHASE_UNKNOWN);
	change_clear(&change);
	history_clear(&history);
}

TEST(a_row_has_room_for_whatever_has_failed)
{
	char long_text[600];
	memset(long_text, 'x', sizeof(long_text) - 1);
	long_text[sizeof(long_text) - 1] = '\0';
	memcpy(long_text, "stop: ", 6);
	struct change change = measured((struct moments)DEAD_NODE);
	change.from = str_dup("db1");
	change_explain(&change, &(struct ending){.failure = long_text});
	_cleanup_free_ char *reason = change_format(&change);
	assert_int_equal(strlen(reason), REASON_MAX);
	change_clear(&change);
}

TEST(a_promotion_that_has_failed_is_no_change)
{
	struct history history = {0};
	history_add(&history, 1, "db1", "promotion", 1000); /* by an older agent */
	history_add(&history, 2, "db2", "promotion", 5000);
	history_add(&history, 3, "db3", "promotion", 5004);
	history_add(&history, 4, "db2", "promotion", 5009);
	history_add(&history, 4, "db2", "took opened=70 from=db1 by=Pacemaker: db1 failed and was fenced", 5015);
	history_end(&history);
	assert_int_equal(history.count, 2);
	assert_int_equal(history.items[0].epoch, 1);
	assert_int_equal(history.items[1].epoch, 4);
	assert_string_equal(history.items[1].from, "db1");
	history_clear(&history);
}

TEST(failovers_and_switchovers_are_counted_apart_and_starts_not_at_all)
{
	static const struct {
		const char *from, *to;
		struct ending ending;
		uint64_t failovers, switchovers;
	} steps[] = {
	    {nullptr, "db1", {.started = true}, 0, 0},
	    {"db1", "db2", {.fenced = true}, 1, 0},
	    {"db2", "db1", {.moved = true}, 1, 1},
	    {"db1", "db1", {.back = true}, 1, 1},
	    {"db1", "db3", {.started = true, .booted = true}, 1, 1},
	    {"db3", "db1", {.started = true}, 1, 1},
	    {"db1", "db2", {.standby = true}, 1, 2},
	    {"db2", "db3", {.drill = true}, 2, 2},
	    {"db3", "db1", {.failure = "monitor: the server process has exited"}, 3, 2},
	    {"db1", "db2", {.adopted = "old"}, 3, 2},
	    {"db2", "db3", {0}, 3, 2},
	    {"db3", "db1", {.forced = true}, 4, 2},
	    {"db1", "far1", {.other_site = true}, 4, 2},
	};
	struct history history = {0};
	for (size_t i = 0; i < countof(steps); i++) {
		struct change change = {.from = str_dup(steps[i].from)};
		change_explain(&change, &steps[i].ending);
		_cleanup_free_ char *row = change_format(&change);
		history_add(&history, i + 1, steps[i].to, "promotion", 1000);
		assert_int_equal(history_count(&history, CHANGE_FAILOVER), i ? steps[i - 1].failovers : 0);
		history_add(&history, i + 1, steps[i].to, row, 1000);
		assert_int_equal(history_count(&history, CHANGE_FAILOVER), steps[i].failovers);
		assert_int_equal(history_count(&history, CHANGE_SWITCHOVER), steps[i].switchovers);
		change_clear(&change);
	}
	history_clear(&history);
}

TEST(a_row_that_somebody_has_written_by_hand_is_no_account)
{
	struct history history = {0};
	history_add(&history, 3, "db1", "took noticed=1", 0); /* of no promotion */
	history_add(&history, 3, "db1", "promotion", 0);
	history_add(&history, 3, "db1", "took noticed=x  =", 0);
	history_add(&history, 3, "db1", "took noticed=99999999999999999999: y", 0);
	assert_int_equal(history.count, 1);
	assert_int_equal(history.items[0].took_ms[PHASE_NOTICED], PHASE_UNKNOWN);
	history_clear(&history);
}

TEST(a_change_has_waited_for_the_action_that_ended_just_before_its_next_step)
{
	static const char *const rows[][2] = {
	    {"class=ocf action=start at=990 ms=45200", "the start of app on n2"},
	    {"class=ocf action=monitor at=1001 ms=33500", "the probe of app on n2"},
	    {"class=systemd action=stop at=1035 ms=45200", "the stop of app on n2"},
	    {"class=ocf action=start at=1035 ms=45200", nullptr}, /* it began with the failover */
	    {"class=ocf action=start at=990 ms=20000", nullptr},  /* something else took longer */
	    {"class=ocf action=start at=1034 ms=900", nullptr},
	    {"class=ocf action=start at=900 ms=45200", nullptr},
	    {"action=start at=990", nullptr},
	};
	const uint64_t steps_ms[] = {1000000, 0, 1035900, 1036100, 1036200, 1036400};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_(history_clear) struct history history = {0};
		_cleanup_free_ char *actions = str_printf("resource=b class=ocf node=n1 action=stop at=1000 ms=9\nresource=app node=n2 %s\n", rows[i][0]);
		_cleanup_free_ char *awaited = awaited_find(actions, steps_ms, countof(steps_ms));
		_cleanup_free_ char *row = change_format(&(struct change){.cause = (char *)"n1 was lost", .awaited = awaited});
		history_add(&history, 2, "n3", "promotion", 1036);
		history_add(&history, 2, "n3", row, 1036);
		_cleanup_free_ char *story = change_story(history.items, SIZE_MAX);
		_cleanup_free_ char *wanted = rows[i][1] ? str_printf("n1 was lost; Pacemaker waited for %s", rows[i][1]) : str_dup("n1 was lost");
		story[strcspn(story, "\n")] = '\0';
		assert_string_equal(story, wanted);
	}
}

TEST(what_was_set_aside_belongs_to_the_change_before_it)
{
	static const char stamps[] = "20261221T030000Z 20261222T030712Z 20261222T030713Z 20261223T000000Z";
	_cleanup_free_ char *some = stamps_between(stamps, "20261222T030712Z", "20261223T000000Z"),
			    *last = stamps_between(stamps, "20261222T040000Z", nullptr),
			    *none = stamps_between(nullptr, "20261222T040000Z", nullptr);
	assert_string_equal(some, "20261222T030712Z 20261222T030713Z");
	assert_string_equal(last, "20261223T000000Z");
	assert_string_equal(none, "");
}

TEST(the_story_is_told_in_short_lines)
{
	struct change change = measured((struct moments)DEAD_NODE);
	change.from = str_dup("db1");
	change_explain(&change, &(struct ending){.fenced = true});
	_cleanup_free_ char *story = change_story(&change, 44);
	assert_string_equal(story, "db1 failed and was fenced (decided by\n"
				   "Pacemaker)\n"
				   "noticed 4000 ms, fenced 60 ms,\n"
				   "elected 60 ms, applied 50 ms, opened 30 ms,\n"
				   "address 500 ms");
	change_clear(&change);
}

TEST(an_alert_says_it_in_one_line)
{
	struct change change = measured((struct moments)DEAD_NODE);
	change.from = str_dup("db1");
	change_explain(&change, &(struct ending){.fenced = true});
	_cleanup_free_ char *sentence = change_sentence(&change, "db2");
	assert_string_equal(sentence,
			    "db2 is the primary now: db1 failed and was fenced (decided by Pacemaker). Nobody could write for 4.70 s: "
			    "noticed 4000 ms, fenced 60 ms, elected 60 ms, applied 50 ms, opened 30 ms, address 500 ms.");
	change.took_ms[PHASE_ADDRESS] = PHASE_UNKNOWN;
	_cleanup_free_ char *idle = change_sentence(&change, "db2");
	assert_string_equal(idle, "db2 is the primary now: db1 failed and was fenced (decided by Pacemaker).");
	change_clear(&change);
}

TEST(a_primary_that_came_back_for_seconds_is_listed)
{
	struct history history = {0};
	history_add(&history, 1, "db1", "promotion", 1000);
	history_add(&history, 2, "db1", "promotion", 5000);
	history_add(&history, 3, "db2", "promotion", 5009);
	history_add(&history, 3, "db2", "took opened=70 from=db1 by=Pacemaker: db1 was lost", 5015);
	history_end(&history);
	assert_int_equal(history.count, 3);
	assert_true(history.items[1].brief);
	history_clear(&history);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_phases_are_the_pause_of_writes),
	    cmocka_unit_test(a_switchover_is_noticed_before_the_last_write),
	    cmocka_unit_test(an_idle_primary_is_open_until_a_planned_change_begins),
	    cmocka_unit_test(what_was_not_seen_is_not_known),
	    cmocka_unit_test(an_only_instance_begins_with_its_promotion),
	    cmocka_unit_test(the_cause_is_what_was_seen_and_never_a_guess),
	    cmocka_unit_test(a_change_is_read_as_it_was_written),
	    cmocka_unit_test(a_row_has_room_for_whatever_has_failed),
	    cmocka_unit_test(a_promotion_that_has_failed_is_no_change),
	    cmocka_unit_test(failovers_and_switchovers_are_counted_apart_and_starts_not_at_all),
	    cmocka_unit_test(a_row_that_somebody_has_written_by_hand_is_no_account),
	    cmocka_unit_test(a_change_has_waited_for_the_action_that_ended_just_before_its_next_step),
	    cmocka_unit_test(what_was_set_aside_belongs_to_the_change_before_it),
	    cmocka_unit_test(the_story_is_told_in_short_lines),
	    cmocka_unit_test(an_alert_says_it_in_one_line),
	    cmocka_unit_test(a_primary_that_came_back_for_seconds_is_listed),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
