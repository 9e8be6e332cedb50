#include "core/config/events.h"
#include "unit.h"

static enum scheduler configured(enum gtid_flavour flavour, unsigned int major, const char *printed)
{
	_cleanup_(user_options_clear) struct user_options options;
	user_options_parse(printed, &options);
	return scheduler_configured(&(struct config){0}, dialect_for(&(struct server_version){flavour, major, 7, 30}), &options);
}

TEST(the_scheduler_is_configured_as_the_server_reads_its_options)
{
	assert_int_equal(configured(GTID_FLAVOUR_MYSQL, 5, ""), SCHEDULER_OFF);
	assert_int_equal(configured(GTID_FLAVOUR_MYSQL, 26, ""), SCHEDULER_ON);
	assert_int_equal(configured(GTID_FLAVOUR_MYSQL, 9, "--skip-event-scheduler"), SCHEDULER_OFF);
	assert_int_equal(configured(GTID_FLAVOUR_MARIADB, 12, ""), SCHEDULER_OFF);
	assert_int_equal(configured(GTID_FLAVOUR_MARIADB, 10, "--event_scheduler=0 --loose-event-scheduler"), SCHEDULER_ON);
	assert_int_equal(configured(GTID_FLAVOUR_MARIADB, 10, "--event_scheduler=on --event_scheduler=disabled"), SCHEDULER_DISABLED);
}

TEST(a_note_counts_unless_the_user_has_changed_the_event_since)
{
	static const struct {
		struct scheduled_event event;
		enum event_status resumed, to_note;
	} cases[] = {
	    {{EVENT_UNKNOWN, 1, 5, false, EVENT_ENABLED, 5}, EVENT_ENABLED, EVENT_UNKNOWN},
	    {{EVENT_UNKNOWN, 1, 5, false, EVENT_DISABLED, 5}, EVENT_DISABLED, EVENT_UNKNOWN},
	    {{EVENT_UNKNOWN, 1, 6, false, EVENT_ENABLED, 5}, EVENT_UNKNOWN, EVENT_UNKNOWN}, /* altered just before a crash */
	    {{EVENT_UNKNOWN, 9, 9, false, EVENT_ENABLED, 5}, EVENT_ENABLED, EVENT_UNKNOWN}, /* loaded from a dump */
	    {{EVENT_ENABLED, 9, 9, true, EVENT_DISABLED, 5}, EVENT_ENABLED, EVENT_ENABLED}, /* dropped, and created again */
	    {{EVENT_UNKNOWN, 1, 1, false, EVENT_UNKNOWN, 0}, EVENT_UNKNOWN, EVENT_UNKNOWN},
	    {{EVENT_UNKNOWN, 1, 1, true, EVENT_UNKNOWN, 0}, EVENT_UNKNOWN, EVENT_DISABLED}, /* DISABLE ON SLAVE */
	    {{EVENT_DISABLED, 1, 5, true, EVENT_ENABLED, 5}, EVENT_DISABLED, EVENT_DISABLED},
	    {{EVENT_ENABLED, 1, 1, false, EVENT_DISABLED, 5}, EVENT_DISABLED, EVENT_ENABLED}, /* it has had its last run elsewhere */
	    {{EVENT_ENABLED, 1, 5, true, EVENT_ENABLED, 5}, EVENT_ENABLED, EVENT_UNKNOWN},
	    {{EVENT_ENABLED, 1, 6, true, EVENT_ENABLED, 5}, EVENT_ENABLED, EVENT_ENABLED},
	};
	for (size_t i = 0; i < countof(cases); i++)
		if (event_resumed_status(&cases[i].event) != cases[i].resumed || event_status_to_note(&cases[i].event) != cases[i].to_note)
			fail_msg("case %zu", i);
}

TEST(no_note_covers_a_change_that_was_made_after_it)
{
	for (uint64_t seen_s = 5; seen_s < 8; seen_s++) {
		uint64_t noted_s = event_note_time(&(struct scheduled_event){.created_s = 5, .altered_s = 5}, seen_s);
		struct scheduled_event replicated = {EVENT_UNKNOWN, 5, 5, false, noted_s ? EVENT_ENABLED : EVENT_UNKNOWN, noted_s};
		assert_int_equal(event_resumed_status(&replicated), seen_s > 5 ? EVENT_ENABLED : EVENT_UNKNOWN);
		replicated.altered_s = seen_s;
		assert_int_equal(event_resumed_status(&replicated), EVENT_UNKNOWN);
	}
}

TEST(the_scheduler_is_noted_once_it_has_run_events_or_was_set_by_hand)
{
	assert_int_equal(scheduler_to_note(SCHEDULER_ON, true, false, EVENT_UNKNOWN), EVENT_UNKNOWN);
	assert_int_equal(scheduler_to_note(SCHEDULER_OFF, false, true, EVENT_UNKNOWN), EVENT_UNKNOWN);
	assert_int_equal(scheduler_to_note(SCHEDULER_ON, true, true, EVENT_UNKNOWN), EVENT_ENABLED);
	assert_int_equal(scheduler_to_note(SCHEDULER_OFF, true, false, EVENT_UNKNOWN), EVENT_ENABLED);
	assert_int_equal(scheduler_to_note(SCHEDULER_OFF, false, true, EVENT_ENABLED), EVENT_DISABLED);
	assert_int_equal(scheduler_to_note(SCHEDULER_DISABLED, false, true, EVENT_ENABLED), EVENT_ENABLED);
}

TEST(a_definer_stays_text)
{
	_cleanup_free_ char *user = event_definer_quote("a@b`c@%"), *role = event_definer_quote("clerk@");
	assert_string_equal(user, "`a@b``c`@`%`");
	assert_string_equal(role, "`clerk`");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_scheduler_is_configured_as_the_server_reads_its_options),
	    cmocka_unit_test(a_note_counts_unless_the_user_has_changed_the_event_since),
	    cmocka_unit_test(no_note_covers_a_change_that_was_made_after_it),
	    cmocka_unit_test(the_scheduler_is_noted_once_it_has_run_events_or_was_set_by_hand),
	    cmocka_unit_test(a_definer_stays_text),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
