/* A sentence about an option names the file in which it stands. */
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "io/files.h"
#include "run/server/origins.h"
#include "unit.h"

static char dir[] = "/tmp/systole-origins-XXXXXX", top[] = "my.cnf";

static void put(const char *name, const char *text)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name);
	assert_int_equal(file_write(path, text, 0600, nullptr), 0);
}

/* The caller frees. */
static char *origin_of(const char *name, char *additional)
{
	const struct config config = {.config = top, .additional_parameters = additional};
	struct user_options options = {0};
	user_options_parse("--port=1 --sync_binlog=0 --skip-log-bin --socket=/s --datadir=/d", &options);
	origins_find(&config, &options);
	char *origin = str_dup(user_option_origin(&config, &options, name));
	user_options_clear(&options);
	return origin;
}

static void expect(const char *name, char *additional, const char *wanted)
{
	_cleanup_free_ char *origin = origin_of(name, additional);
	assert_string_equal(origin, wanted);
}

TEST(the_last_file_that_says_it_to_the_server_is_named)
{
	char additional[] = "--port=1";
	put("my.cnf", "[mysqld]\nport=2\n!includedir conf.d/\r\n!include gone\nsocket=/s\n");
	put("conf.d/a.cnf", "[MySQLd]\r\n  port = 1\r\nloose-sync-binlog=1\r\nsocket=/t\r\n");
	put("conf.d/b.cnf", "[mariadb-10.11]\nsync_binlog=0 # fast\nskip-log-bin\n#port=3\n[mariadb-dump]\nport=4\n[client]\nport=5\n");
	put("conf.d/c.cnf.old", "[mysqld]\nport=6\n");
	expect("port", nullptr, "conf.d/a.cnf");
	expect("sync_binlog", nullptr, "conf.d/b.cnf");
	expect("log_bin", nullptr, "conf.d/b.cnf");
	expect("socket", nullptr, "my.cnf");
	expect("datadir", nullptr, "my.cnf");
	expect("port", additional, "parameter additional_parameters");
}

TEST(lines_that_end_with_cr_alone_are_found_in_an_included_file)
{
	static const char *const hiding[] = {"[mysqld]\rport=1\r", "[mysqld]\rport=1\r\n", "# note\r[mysqld]\nport=1\n",
					     "[mysqld]\nport=1\r\r# note\r  socket=/s"};
	static const char *const sound[] = {"", "\r", "[mysqld]\r\r\nport=1\r\n\rsocket=/s\r", "# one\r; two\r",
					    "[mysqld]\n \n\r\n port=1 \r "};
	const struct config config = {.config = top};
	struct error err = {0};
	put("my.cnf", "[mysqld]\n!include site.cnf\n");
	for (size_t i = 0; i < countof(hiding); i++) {
		put("site.cnf", hiding[i]);
		assert_int_equal(origins_check_line_ends(&config, &err), -1);
		assert_true(str_starts(err.sentence, "lines of site.cnf end with CR alone"));
	}
	for (size_t i = 0; i < countof(sound); i++) {
		put("site.cnf", sound[i]);
		assert_int_equal(origins_check_line_ends(&config, &err), 0);
	}
}

TEST(random_files_that_include_themselves_name_no_other)
{
	static const char *const pieces[] = {"\n", "\n",    "\r", " ",	"[",	"]",	       "[mysqld]\n",	   "port",
					     "=",  "skip-", "#",  "--", "\377", "!includedir", "!include my.cnf\n"};
	unsigned int seed = 1;
	for (unsigned int round = 0; round < 300; round++) {
		_cleanup_strbuf_ struct strbuf text = {0};
		for (unsigned int i = 0; i < 30; i++)
			strbuf_add(&text, pieces[(size_t)rand_r(&seed) % countof(pieces)]);
		put("my.cnf", text.text);
		expect("port", nullptr, "my.cnf");
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_last_file_that_says_it_to_the_server_is_named),
	    cmocka_unit_test(lines_that_end_with_cr_alone_are_found_in_an_included_file),
	    cmocka_unit_test(random_files_that_include_themselves_name_no_other),
	};
	struct error err;
	assert_true(mkdtemp(dir) && chdir(dir) == 0 && mkdir("conf.d", 0700) == 0);
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
	return tree_remove("/tmp", dir + strlen("/tmp/"), &err) || failed;
}
