#include "unit.h"

#include "core/config/credentials.h"

static struct credentials parsed(const char *text)
{
	struct credentials c;
	struct error err;

	if (credentials_parse("/c", text, &c, &err))
		fail_msg("%s", err.sentence);
	return c;
}

static void assert_credentials_refused(const char *text, const char *part)
{
	struct credentials c;
	struct error err;

	if (credentials_parse("/c", text, &c, &err) == 0)
		fail_msg("taken: %s", text);
	if (!strstr(err.sentence, part) || strstr(err.sentence, "geheim"))
		fail_msg("%s", err.sentence);
	assert_int_equal(err.code, OCF_ERR_ARGS);
}

TEST(accounts_are_read_as_an_option_file_has_them)
{
	struct credentials c =
	    parsed("# accounts\n\n[administration]\r\n user = root \n[replication]\nuser=repl\npassword = \" a=b#c'\"\n; end\n"
		   "[site]\nuser=dr\npassword=p\n");

	assert_string_equal(c.administration.user, "root");
	assert_string_equal(c.administration.password, "");
	assert_string_equal(c.replication.user, "repl");
	assert_string_equal(c.replication.password, " a=b#c'");
	assert_string_equal(c.site.user, "dr");
	credentials_clear(&c);
	c = parsed("");
	assert_null(c.administration.user);
	assert_null(c.replication.user);
	credentials_clear(&c);
}

TEST(a_wrong_credentials_file_is_refused_without_showing_what_is_in_it)
{
	assert_credentials_refused("user=geheim\n", "line 1");
	assert_credentials_refused("[client]\nuser=geheim\n", "line 1: only the sections");
	assert_credentials_refused("[replication]\nuser=repl\npassword geheim\n", "line 3: expected user= and password=");
	assert_credentials_refused("[replication]\nuser=repl\nhost=geheim\n", "line 3");
	assert_credentials_refused("[replication]\nuser=repl\npassword=x\npassword=geheim\n", "line 4");
	assert_credentials_refused("[replication]\nuser=repl\n", "needs a password");
	assert_credentials_refused("[site]\nuser=dr\n", "needs a password");
	assert_credentials_refused("[replication]\npassword=geheim\n", "needs user=");
	assert_credentials_refused("[replication]\nuser=re'pl\npassword=geheim\n", "needs user=");
	assert_credentials_refused("[replication]\nuser=a23456789012345678901234567890123\npassword=geheim\n", "32 characters");
	assert_credentials_refused("[replication]\nuser=repl\npassword=a23456789012345678901234567890123\n", "at most 32 characters");
	assert_credentials_refused("[replication]\nuser='repl' # geheim\npassword=p\n", "line 2: put the value in quotes");
	assert_credentials_refused("# old\r[site]\ruser=geheim\r", "needs a password");
	assert_credentials_refused("[replication][site]\nuser=geheim\n", "line 1: only the sections");
}

/* What the servers' own programs make of each was seen with my_print_defaults; tests/agent compares them again. */
TEST(a_value_that_the_servers_programs_read_otherwise_is_read_as_ever_and_in_doubt)
{
	static const struct {
		const char *typed, *value;
		bool doubt;
	} rows[] = {
	    {"abcd", "abcd", false},
	    {" a b ", "a b", false},
	    {"\" a#b \"", " a#b ", false},
	    {"it's#1", "it's#1", false},
	    {"'a\"b#c'", "a\"b#c", false},
	    {"a;b=c", "a;b=c", false},
	    {"a\\cd", "a\\cd", false},
	    {"a\\", "a\\", false},
	    {"\"", "\"", false},
	    {"\"a\"b\"", "a\"b", false},
	    {"'voil\xc3\xa0'", "voil\xc3\xa0", false},
	    {"ab#cd", "ab#cd", true},
	    {"abcd # x", "abcd # x", true},
	    {"\"abcd\" # x", "\"abcd\" # x", true},
	    {"ab\\\\cd", "ab\\\\cd", true},
	    {"ab\\scd", "ab\\scd", true},
	    {"\"ab\\\"cd\"", "ab\\\"cd", true},
	    {"a\\#b", "a\\#b", true},
	    {"voil\xc3\xa0", "voil\xc3\xa0", true},
	};
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *text = str_printf("[replication]\nuser=repl\npassword=%s\r\n", rows[i].typed);
		struct credentials c = parsed(text);
		struct error err = {0};
		assert_string_equal(c.replication.password, rows[i].value);
		if (credentials_certain(&c, &err) != (rows[i].doubt ? -1 : 0))
			fail_msg("%s: %s", rows[i].typed, err.sentence);
		if (rows[i].doubt)
			assert_non_null(
			    strstr(err.sentence, strchr(rows[i].typed, '\\') ? "line 3: choose" : "line 3: put the value in quotes"));
		credentials_clear(&c);
	}
}

TEST(sections_are_found_as_editors_and_people_write_them)
{
	struct credentials c =
	    parsed("\xef\xbb\xbf[Administration] # the agent's\r\nuser=root\r\n\t[REPLICATION ];x\r\nUser=repl\r\nPASSWORD=p");

	assert_string_equal(c.administration.user, "root");
	assert_string_equal(c.replication.user, "repl");
	assert_string_equal(c.replication.password, "p");
	credentials_clear(&c);
}

TEST(new_passwords_leave_all_else_as_it_was)
{
	_cleanup_free_ char *text = credentials_renewed(
				"\xef\xbb\xbf# ours\r\n[Replication]\r\n  Password = 'a#b'\r\nuser=r\r\n[site]\nuser=s\npassword=c\n"
				"[administration]\nuser=a\npassword=d",
				"one", "two"),
			    *root = credentials_renewed("[administration]\npassword=d\nuser=root\n", "one", "two");
	assert_string_equal(
	    text, "# ours\n[Replication]\npassword=two\nuser=r\n[site]\nuser=s\npassword=c\n[administration]\nuser=a\npassword=one\n");
	assert_string_equal(root, "[administration]\npassword=d\nuser=root\n");
	assert_null(credentials_renewed("password=d\n", "one", "two"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(accounts_are_read_as_an_option_file_has_them),
	    cmocka_unit_test(a_wrong_credentials_file_is_refused_without_showing_what_is_in_it),
	    cmocka_unit_test(a_value_that_the_servers_programs_read_otherwise_is_read_as_ever_and_in_doubt),
	    cmocka_unit_test(sections_are_found_as_editors_and_people_write_them),
	    cmocka_unit_test(new_passwords_leave_all_else_as_it_was),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
