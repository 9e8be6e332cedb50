/* What crm_mon shows of a sentence. */
#include <stdio.h>

#include "unit.h"

#include "core/facts/verdict.h"
#include "io/files.h"
#include "run/node/contract.h"

#define COMMAND "crm_attribute --node node3 --lifetime reboot --name systole-db-fill --update yes"
#define WHAT "diverged: has 3e11fa47-71ca-11e1-9e33-c80aa9429562:21-23 which the primary node1 lacks"
#define SAID(cause) verdict_done(OCF_DEGRADED, "%s", cause)

static void assert_shown(struct verdict verdict, const char *wanted)
{
	_cleanup_free_ char *shown = tell_in_short(verdict.reason, verdict.remedy);

	assert_string_equal(shown, wanted);
}

TEST(of_a_long_sentence_the_command_comes_first)
{
	assert_shown(verdict_remedy(SAID(WHAT), "To fill it again: " COMMAND), "To fill it again: " COMMAND " (" WHAT ")");
	assert_shown(verdict_remedy(SAID("not filled: the server says: Stopped. To begin, wait"), "To try again: " COMMAND),
		     "To try again: " COMMAND " (not filled: the server says: Stopped. To begin, wait)");
}

TEST(any_other_sentence_stays_as_it_is)
{
	assert_shown(verdict_remedy(SAID("diverged: has 0-1-7"), "To fill it again: x"), "diverged: has 0-1-7. To fill it again: x");
	assert_shown(SAID(WHAT WHAT), WHAT WHAT);
	assert_shown(SAID(""), "");
}

TEST(no_word_is_cut_in_the_middle)
{
	_cleanup_free_ char *whole = tell_within_limit(WHAT), *cut = tell_within_limit(WHAT ", and " WHAT),
			    *cure = tell_within_limit("To fill it again: " COMMAND " (" WHAT ")");
	assert_string_equal(whole, WHAT);
	assert_string_equal(cut, WHAT ", and diverged: has ...");
	assert_string_equal(cure, "To fill it again: " COMMAND " (diverged: has ...");
}

TEST(the_remedy_of_an_error_outlasts_what_is_put_before_it)
{
	struct error err;
	error_because(&err, REASON_PERSISTED_VARIABLE, OCF_ERR_ARGS, WHAT WHAT);
	error_remedy(&err, "Mend it");
	error_wrap(&err, "start");
	assert_int_equal(verdict_of_error(&err).id, REASON_PERSISTED_VARIABLE);
	assert_shown(verdict_of_error(&err), "Mend it (start: " WHAT WHAT ")");
	error_wrap(&err, "%600s", "it is cut");
	assert_int_equal(err.remedy, 0);
}

TEST(every_reason_has_an_id_of_its_own_and_stands_in_the_manual)
{
	const char *source = getenv("srcdir");
	_cleanup_free_ char *path = str_printf("%s/doc/reference/messages.md", source ? source : "."), *page = nullptr;
	assert_int_equal(file_read(path, 1 << 20, &page, nullptr), 0);
	for (enum reason reason = REASON_NONE + 1; reason < REASON_COUNT; reason++) {
		_cleanup_free_ char *item = str_printf("\n### %s\n", reason_id(reason));
		assert_int_equal(reason_of_id(reason_id(reason)), reason);
		assert_non_null(strstr(page, item));
	}
	assert_int_equal(reason_of_id("of-a-later-version"), REASON_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(of_a_long_sentence_the_command_comes_first),
	    cmocka_unit_test(any_other_sentence_stays_as_it_is),
	    cmocka_unit_test(no_word_is_cut_in_the_middle),
	    cmocka_unit_test(the_remedy_of_an_error_outlasts_what_is_put_before_it),
	    cmocka_unit_test(every_reason_has_an_id_of_its_own_and_stands_in_the_manual),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
