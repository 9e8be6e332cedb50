/* A backup comes into a data directory, with a program in the server's place that says its version and where its binary logs are. */
#include <fcntl.h>
#include <glob.h>
#include <pwd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "io/clock.h"
#include "io/files.h"
#include "privileges.h"
#include "run/backup/backup.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/provision/copy.h"
#include "run/provision/files.h"
#include "run/server/datadir.h"
#include "unit.h"

#define POSITION "358df57b-fdfd-11f1-8b52-76fa84a5ae78:1-5"

static char dir[64];
static struct context ctx;
static const struct backup about = {.database = "db",
				    .identity = 0xd1,
				    .node = "node2",
				    .server = {GTID_FLAVOUR_MYSQL, 8, 4, 0},
				    .form = BACKUP_TREE,
				    .taken_s = 1797939086};

static char *in_dir(const char *name)
{
	return str_printf("%s/%s", dir, name);
}

static void put(const char *name, const char *text, mode_t mode)
{
	_cleanup_free_ char *path = in_dir(name);
	assert_int_equal(file_write(path, text, mode, nullptr), 0);
}

static void make(const char *name)
{
	_cleanup_free_ char *path = in_dir(name);
	assert_int_equal(mkdir(path, 0755), 0);
}

static bool is_there(const char *name)
{
	_cleanup_free_ char *path = in_dir(name);
	return path_exists(path) == PRESENCE_YES;
}

/* What a server has left, in the file "backup". */
static void backup_put(const char *position)
{
	_cleanup_free_ char *line = backup_format(&about), *count = in_dir("count"), *tree = in_dir("tree"), *path = in_dir("backup"),
			    *said = nullptr;
	char *const from[] = {(char *)"/bin/tar", (char *)"-c", (char *)"-C", tree, (char *)".", nullptr};
	char *const to[] = {(char *)CHANNEL_PROGRAM, (char *)"pack", line, (char *)"5", (char *)"0", count, nullptr};
	int output = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	const struct proc_helper reader = {.argv = from, .input = -1, .uid = geteuid(), .gid = getegid()},
				 writer = {.argv = to, .input = -1, .uid = geteuid(), .gid = getegid(), .output = output};
	struct error err = {0};
	make("tree");
	make("tree/mysql");
	put("tree/ibdata1", "restored", 0600);
	put("tree/xtrabackup_binlog_info", "-\t0\t" POSITION "\n", 0600);
	if (proc_help_pipe(&reader, &writer, clock_now_ms() + 20000, &err))
		fail_msg("%s", err.sentence);
	assert_int_equal(file_read(count, 256, &said, &err), 0);
	_cleanup_free_ char *end = backup_end_format(strchr(said, ' ') + 1, 0, position);
	assert_int_equal(write(output, end, strlen(end)), strlen(end));
	assert_int_equal(write(output, "\n", 1), 1);
	assert_int_equal(close(output), 0);
}

static int setup(void **)
{
	static const char *const directories[] = {"data", "logs", "run", "state"};
	const struct passwd *self = getpwuid(geteuid());
	snprintf(dir, sizeof(dir), "/tmp/systole-restore-XXXXXX");
	if (!mkdtemp(dir) || !self)
		return -1;
	for (size_t i = 0; i < countof(directories); i++)
		make(directories[i]);
	_cleanup_free_ char *server = str_printf("#!/bin/sh\ncase \"$*\" in\n*--version*) echo 'mysqld  Ver 8.4.0 for Linux' ;;\n"
						 "*--print-defaults*) echo '--log-bin=%s/logs/bin' ;;\n"
						 "*--help*) printf '\\nlog-bin %s/logs/bin\\nrelay-log relay-bin\\n' ;;\nesac\n",
						 dir, dir);
	put("mysqld", server, 0755);
	ctx = (struct context){.run_dir = in_dir("run"), .state_dir = in_dir("state"), .deadline_ms = clock_now_ms() + 60000};
	ctx.config = (struct config){.binary = in_dir("mysqld"),
				     .config = in_dir("my.cnf"),
				     .datadir = in_dir("data"),
				     .user = str_dup(self->pw_name),
				     .log = in_dir("run/log")};
	context_name_files(&ctx);
	backup_put(POSITION);
	return 0;
}

static int teardown(void **)
{
	struct error err;
	context_close(&ctx);
	return tree_remove("/tmp", strrchr(dir, '/') + 1, &err);
}

static int unpack(void *, const char *into, struct error *err)
{
	_cleanup_free_ char *path = in_dir("backup");
	struct backup read;
	int input = open(path, O_RDONLY | O_CLOEXEC);
	assert_int_equal(backup_open(input, &read, err), 0);
	_cleanup_gtid_ struct gtid_set *set = backup_unpack(&ctx, &read, input, into, err);
	_cleanup_free_ char *position = gtid_set_format(set);
	close(input);
	if (set)
		assert_string_equal(position, POSITION);
	return set ? 0 : -1;
}

static int restored(struct error *err)
{
	needs_user_0(); /* the server's program is asked for its options as root */
	return backup_restore(&ctx, unpack, nullptr, err);
}

static void refused(const char *why)
{
	struct error err = {0};
	assert_int_equal(restored(&err), -1);
	if (!strstr(err.sentence, why))
		fail_msg("%s", err.sentence);
	assert_false(is_there("data/.systole-unfinished") || is_there("data/.systole-copy") || is_there("data/.systole-filling"));
}

TEST(what_is_restored_is_a_copy_that_the_next_start_puts_in_place)
{
	struct error err = {0};
	put("logs/bin.index", "bin.000007\n", 0600);
	put("logs/bin.000007", "what came after the backup", 0600);
	if (restored(&err))
		fail_msg("%s", err.sentence);
	assert_int_equal(dir_is_empty(ctx.config.datadir), PRESENCE_YES);
	assert_true(filling_says(&ctx, FILLING_WHOLE) && is_there("data/.systole-copy/mysql"));
	assert_true(!is_there("logs/bin.index") && is_there("logs/bin.000007"));
	/* A second one does not take its place unasked. */
	assert_int_equal(restored(&err), -1);
	assert_non_null(strstr(err.sentence, "systole restore --empty"));
	assert_int_equal(copy_place(&ctx, &err), 0);
	assert_true(filling_says(&ctx, FILLING_PLACED) && is_there("data/ibdata1") && is_there("data/mysql"));
	assert_false(is_there("data/.systole-copy"));
}

TEST(nothing_is_left_of_a_backup_that_is_torn_or_altered)
{
	_cleanup_free_ char *path = in_dir("backup");
	struct stat st;
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(truncate(path, st.st_size - 300), 0);
	refused("truncated");
	assert_int_equal(tree_remove(dir, "tree", nullptr), 0);
	backup_put("358df57b-fdfd-11f1-8b52-76fa84a5ae78:1-4");
	refused("altered");
}

TEST(data_that_is_there_stays_and_so_does_what_an_initialisation_has_begun)
{
	struct error err = {0};
	make("data/.systole-initialised");
	put("data/ibdata1", "somebody's", 0600);
	assert_int_equal(restored(&err), -1);
	assert_non_null(strstr(err.sentence, "is not empty"));
	assert_true(is_there("data/ibdata1") && is_there("data/.systole-initialised"));
}

TEST(what_a_rebuild_has_left_is_kept_for_good_by_a_restore)
{
	struct error err = {0};
	_cleanup_free_ char *copies = in_dir("data/.systole-damaged/copy-*/ibdata1");
	_cleanup_(globfree) glob_t found = {0};
	make("data/.systole-set-aside");
	make("data/.systole-set-aside/20261228T010420Z");
	put("data/.systole-set-aside/20261228T010420Z/ibdata1", "newer than the backup", 0600);
	assert_int_equal(restored(&err), 0);
	assert_true(is_there("data/.systole-damaged/20261228T010420Z/ibdata1"));
	assert_int_equal(backup_leftovers_keep(&ctx, &err), 0);
	assert_int_equal(glob(copies, 0, nullptr, &found), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(what_is_restored_is_a_copy_that_the_next_start_puts_in_place, setup, teardown),
	    cmocka_unit_test_setup_teardown(nothing_is_left_of_a_backup_that_is_torn_or_altered, setup, teardown),
	    cmocka_unit_test_setup_teardown(data_that_is_there_stays_and_so_does_what_an_initialisation_has_begun, setup, teardown),
	    cmocka_unit_test_setup_teardown(what_a_rebuild_has_left_is_kept_for_good_by_a_restore, setup, teardown),
	};
	root_pretend();
	return cmocka_run_group_tests_name("restore", tests, nullptr, nullptr);
}
