#include "core/facts/record.h"
#include "unit.h"

static struct record parsed(const char *text)
{
	struct record record;

	if (!record_parse(text, &record))
		fail_msg("refused: %s", text);
	return record;
}

static void assert_refused(const char *text)
{
	struct record record = {.epoch = 7, .primary = "untouched"};

	if (record_parse(text, &record))
		fail_msg("taken: %s", text);
	assert_int_equal(record.epoch, 7);
	assert_string_equal(record.primary, "untouched");
}

TEST(a_record_comes_back_as_it_was)
{
	static const char *const texts[] = {
	    "5.2:alone:3:node1",
	    "1.1:unmarked:1:db-1.example.org",
	    "9223372036854775807.9223372036854775807:majority:64:a:b",
	};

	for (size_t i = 0; i < countof(texts); i++) {
		struct record record = parsed(texts[i]);
		_cleanup_free_ char *again = record_format(&record);

		assert_string_equal(again, texts[i]);
	}
}

TEST(its_parts_are_what_they_say)
{
	struct record record = parsed("5.2:alone:3:node1");

	assert_int_equal(record.epoch, 5);
	assert_int_equal(record.version, 2);
	assert_int_equal(record.mode, RECORD_ALONE);
	assert_int_equal(record.voters, 3);
	assert_string_equal(record.primary, "node1");
	assert_int_equal(parsed("5.2:majority:3:a").mode, RECORD_MAJORITY);
	assert_int_equal(parsed("5.2:unmarked:3:a").mode, RECORD_UNMARKED);
}

TEST(no_record_has_no_text)
{
	struct record none = {0};

	assert_null(record_format(&none));
}

TEST(what_is_not_a_record_is_refused_as_a_whole)
{
	_cleanup_free_ char *longest = str_printf("5.1:alone:3:%0255d", 1), *longer = str_printf("5.1:alone:3:%0256d", 1);

	assert_refused(nullptr);
	assert_refused("");
	assert_refused("5.2:alone:3:");
	assert_refused("5.2:alone:3");
	assert_refused("5:alone:3:a");
	assert_refused("0.2:alone:3:a");
	assert_refused("5.0:alone:3:a");
	assert_refused("-5.2:alone:3:a");
	assert_refused("5.2x:alone:3:a");
	assert_refused("5.2:unknown:3:a");
	assert_refused("5.2::3:a");
	assert_refused("5.2:ALONE:3:a");
	assert_refused("5.2:alone:0:a");
	assert_refused("5.2:alone:65:a");
	assert_refused("9223372036854775808.2:alone:3:a");
	assert_refused("99999999999999999999.2:alone:3:a");
	/* It stands in attributes, whose fields blanks separate. */
	assert_refused("5.2:alone:3:a b");
	assert_refused("5.2:alone:3:a=b");
	assert_refused("5.2:alone:3:../a");
	assert_refused("5.2:alone:3:a\n");
	assert_refused("5.2:alone:3:a\x7f");
	assert_refused(longer);
	assert_int_equal(strlen(parsed(longest).primary), 255);
}

TEST(records_are_ordered_by_epoch_and_then_by_version)
{
	static const char *const ascending[] = {"4.9:alone:3:b", "5.1:unmarked:3:a", "5.2:alone:3:a", "5.10:majority:3:a",
						"6.1:majority:3:b"};
	struct record none = {0};

	for (size_t i = 0; i < countof(ascending); i++) {
		struct record a = parsed(ascending[i]);

		assert_true(record_newer(&a, &none) && !record_newer(&none, &a));
		for (size_t j = 0; j < countof(ascending); j++) {
			struct record b = parsed(ascending[j]);

			assert_int_equal(record_newer(&a, &b), i > j);
		}
	}
	assert_false(record_newer(&none, &none));
}

TEST(voters_are_named_once_and_as_whole_names)
{
	struct record record = {0}, other = {0};

	assert_int_equal(record_named_count(&record), 0);
	assert_true(record_name(&record, "node12") && record_name(&record, "node1") && record_name(&record, "node12"));
	assert_string_equal(record.named, "node12,node1");
	assert_int_equal(record_named_count(&record), 2);
	assert_true(record_names(&record, "node1") && record_names(&record, "node12") && !record_names(&record, "node"));
	assert_true(record_named_parse(record.named, &other) && record_names(&other, "node1"));
}

TEST(what_cannot_stand_in_the_list_is_refused)
{
	struct record record = {0};
	char name[200];

	memset(name, 'n', sizeof(name) - 1);
	name[sizeof(name) - 1] = '\0';
	assert_false(record_name(&record, "") || record_name(&record, "a,b") || record_name(&record, "a b") || record_name(&record, "a=b"));
	for (char c = 'a'; c < 'c'; c++) {
		name[0] = c;
		assert_true(record_name(&record, name));
	}
	name[0] = 'c';
	assert_false(record_name(&record, name));
	assert_int_equal(record_named_count(&record), 2);
	assert_false(record_named_parse("", &record) || record_named_parse(nullptr, &record) || record_named_parse("a b", &record));
	assert_int_equal(record_named_count(&record), 2);
}

TEST(the_cib_has_the_voters_beside_the_record_and_only_those_of_that_record_count)
{
	struct record record = parsed("5.2:majority:2:node1"), again;
	_cleanup_free_ char *plain = record_told_format(&record);

	assert_string_equal(plain, "5.2:majority:2:node1");
	assert_true(record_name(&record, "node1") && record_name(&record, "node3"));
	_cleanup_free_ char *text = record_told_format(&record);
	assert_string_equal(text, "5.2:majority:2:node1 5.2:node1,node3");
	assert_true(record_told_parse(text, &again) && memcmp(&again, &record, sizeof(record)) == 0);
	assert_true(record_told_parse("5.3:majority:2:node1 5.2:node1,node3", &again) && record_named_count(&again) == 0);
	assert_false(record_told_parse("5.3:majority:2", &again) || record_told_parse("", &again) || record_told_parse(nullptr, &again));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_record_comes_back_as_it_was),
	    cmocka_unit_test(its_parts_are_what_they_say),
	    cmocka_unit_test(no_record_has_no_text),
	    cmocka_unit_test(what_is_not_a_record_is_refused_as_a_whole),
	    cmocka_unit_test(records_are_ordered_by_epoch_and_then_by_version),
	    cmocka_unit_test(voters_are_named_once_and_as_whole_names),
	    cmocka_unit_test(what_cannot_stand_in_the_list_is_refused),
	    cmocka_unit_test(the_cib_has_the_voters_beside_the_record_and_only_those_of_that_record_count),
	};

	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
