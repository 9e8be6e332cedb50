/* What crm_mon shows of a sentence. */
#include <glob.h>
#include <stdio.h>

#include "unit.h"

#include "run/node/contract.h"

#define COMMAND "crm_attribute --node node3 --lifetime reboot --name systole-db-fill --update yes"
#define WHAT "diverged: has 3e11fa47-71ca-11e1-9e33-c80aa9429562:21-23 which the primary node1 lacks"

static void assert_shown(const char *reason, const char *wanted)
{
	_cleanup_free_ char *shown = tell_in_short(reason);

	assert_string_equal(shown, wanted);
}

TEST(of_a_long_sentence_the_command_comes_first)
{
	assert_shown(WHAT ". To fill it again: " COMMAND, "To fill it again: " COMMAND " (" WHAT ")");
	assert_shown("not filled: the server says: Stopped. To begin, wait. To try again: " COMMAND,
		     "To try again: " COMMAND " (not filled: the server says: Stopped. To begin, wait)");
}

TEST(any_other_sentence_stays_as_it_is)
{
	assert_shown("diverged: has 0-1-7. To fill it again: x", "diverged: has 0-1-7. To fill it again: x");
	assert_shown(WHAT WHAT, WHAT WHAT);
	assert_shown("", "");
}

static void assert_line_arrives(const char *file, char *line)
{
	const char *reason = strncmp(line, "=> done OCF_", 12) == 0 ? strstr(line, " -- ") : NULL;
	line[strcspn(line, "\n")] = '\0';
	if (!reason)
		return;
	reason += 4;
	_cleanup_free_ char *shown = tell_in_short(reason), *cause = str_printf(" (%.16s", reason);
	const char *rest = strstr(shown, cause);
	if (strlen(shown) > 128 && (!rest || rest - shown > 128))
		fail_msg("%s: of this, crm_mon may show 128 bytes, and what to do is not among them: %s", file, shown);
}

TEST(what_to_do_arrives_of_every_sentence_of_the_golden_decisions)
{
	const char *source = getenv("srcdir");
	_cleanup_free_ char *pattern = str_printf("%s/tests/golden/*.txt", source ? source : ".");
	glob_t files;
	char line[8192];

	assert_int_equal(glob(pattern, 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++) {
		FILE *file = fopen(files.gl_pathv[i], "r");
		assert_non_null(file);
		while (fgets(line, sizeof(line), file))
			assert_line_arrives(files.gl_pathv[i], line);
		fclose(file);
	}
	globfree(&files);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(of_a_long_sentence_the_command_comes_first),
	    cmocka_unit_test(any_other_sentence_stays_as_it_is),
	    cmocka_unit_test(what_to_do_arrives_of_every_sentence_of_the_golden_decisions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
