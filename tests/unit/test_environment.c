/* The site's variables, as people write them. */
#include "unit.h"

#include "io/files_environment.h"

static void assert_gives(const char *text, const char *variable)
{
	_cleanup_(names_clear) struct names variables = {0};
	assert_int_equal(environment_parse(text, &variables, nullptr), 0);
	assert_int_equal(variables.count, 1);
	assert_string_equal(variables.items[0], variable);
}

TEST(each_spelling_gives_the_same_variable)
{
	static const char *const texts[] = {"p=a#b",
					    "p=a#b\r\n",
					    "# x\rp=old\rp=a#b\r",
					    "\xef\xbb\xbfp=a#b\n\n",
					    "export  p=\"a#b\"",
					    "\tp = 'a#b' # note",
					    "# x\n; y\np=old\np=a#b",
					    "PATH=$PATH:/opt\nHOME=/root\np=a#b  "};
	for (size_t i = 0; i < countof(texts); i++)
		assert_gives(texts[i], "p=a#b");
	assert_gives("p='$a \"b\"'", "p=$a \"b\"");
	assert_gives("p= # none", "p=");
}

TEST(a_bad_line_is_named_and_not_quoted)
{
	static const char *const texts[] = {"\nsecret",	 "\np=\"secret", "\np=a secret", "\np=$secret", "\n[secret]",
					    "\n=secret", "\nexport",	 "\r\nsecret",	 "\rsecret"};
	for (size_t i = 0; i < countof(texts); i++) {
		_cleanup_(names_clear) struct names variables = {0};
		struct error err = {0};
		assert_int_equal(environment_parse(texts[i], &variables, &err), -1);
		assert_true(str_starts(err.sentence, "line 2 of") && !strstr(err.sentence, "secret"));
	}
}

TEST(secrets_are_told_from_settings)
{
	static const char *const secrets[] = {"VAULT_TOKEN=s.1", "RCLONE_CONFIG_PASS=x", "aws_secret_access_key=x",
					      "https_proxy=http://a:b@proxy"};
	static const char *const settings[] = {"RCLONE_BWLIMIT=10M", "https_proxy=http://proxy:3128", "no_proxy=keyserver"};
	for (size_t i = 0; i < countof(secrets); i++)
		assert_true(environment_is_secret(secrets[i]));
	for (size_t i = 0; i < countof(settings); i++)
		assert_false(environment_is_secret(settings[i]));
}

TEST(random_text_gives_assignments_or_a_message)
{
	static const char *const parts[] = {"a", "a=", "b=", "export ", " ", "\n", "\r", "'", "\"", "#", "$", "\xff", "PATH="};
	unsigned int seed = 1;
	for (int round = 0; round < 50000; round++) {
		_cleanup_(names_clear) struct names variables = {0};
		_cleanup_strbuf_ struct strbuf text = {0};
		struct error err = {0};
		for (int i = rand_r(&seed) % 9; i >= 0; i--)
			strbuf_add(&text, parts[(size_t)rand_r(&seed) % countof(parts)]);
		assert_true(environment_parse(text.text, &variables, &err) == 0 || str_starts(err.sentence, "line "));
		for (size_t i = 0; i < variables.count; i++)
			assert_true(strchr(variables.items[i] + 1, '=') && !strchr(variables.items[i], '\n') &&
				    !str_starts(variables.items[i], "PATH="));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_spelling_gives_the_same_variable),
	    cmocka_unit_test(a_bad_line_is_named_and_not_quoted),
	    cmocka_unit_test(secrets_are_told_from_settings),
	    cmocka_unit_test(random_text_gives_assignments_or_a_message),
	};
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
