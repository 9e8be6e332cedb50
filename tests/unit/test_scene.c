/* What is kept of a server that is killed because it hangs. */
#include "unit.h"

#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "io/files.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/server/hang_report.h"

static char dir[] = "/tmp/test-scene-XXXXXX";

static struct context context_make(pid_t pid)
{
	static char nowhere[] = "/nowhere/at/all";
	static char hung[64], *paths[NOTE_COUNT] = {[NOTE_HUNG_PREFIX] = hung};
	struct context ctx = {.state_dir = dir, .paths = paths};
	struct error err;

	snprintf(hung, sizeof(hung), "%s/hung.", dir);
	ctx.config.socket = nowhere;
	assert_int_equal(proc_of_pid(pid, &ctx.server, &err), 0);
	return ctx;
}

static pid_t sleeper(void)
{
	pid_t pid = fork();

	if (pid == 0) {
		pause();
		_exit(0);
	}
	assert_true(pid > 0);
	return pid;
}

static char *kept(int number)
{
	_cleanup_free_ char *path = str_printf("%s/hung.%d", dir, number);
	struct error err;
	char *text = nullptr;

	assert_int_equal(file_read(path, 1 << 20, &text, &err), 0);
	return text;
}

TEST(its_threads_and_the_reason_are_kept_also_when_it_answers_nothing)
{
	pid_t pid = sleeper();
	struct context ctx = context_make(pid);

	scene_keep(&ctx, "it does not answer");
	_cleanup_free_ char *text = kept(1), *thread = str_printf("thread %d\ncomm: ", (int)pid);
	kill(pid, SIGKILL);
	waitpid(pid, nullptr, 0);
	assert_non_null(strstr(text, "it does not answer"));
	assert_non_null(strstr(text, thread));
	assert_non_null(strstr(text, "== Its sessions"));
	assert_null(strstr(text, "== Its engine"));
}

TEST(the_last_five_are_kept)
{
	pid_t pid = sleeper();
	struct context ctx = context_make(pid);

	for (int i = 0; i < 7; i++) {
		_cleanup_free_ char *reason = str_printf("reason %d", i);
		scene_keep(&ctx, reason);
	}
	kill(pid, SIGKILL);
	waitpid(pid, nullptr, 0);
	_cleanup_free_ char *newest = kept(1), *oldest = kept(5), *none = kept(6);
	assert_non_null(strstr(newest, "reason 6"));
	assert_non_null(strstr(oldest, "reason 2"));
	assert_null(none);
}

TEST(what_the_engine_says_is_kept_without_statements)
{
	_cleanup_free_ char *text = engine_without_statements("=====\n2026-12-22 INNODB MONITOR OUTPUT\n=====\n"
							      "----------\nSEMAPHORES\n----------\nOS WAIT ARRAY INFO: signal count 3\n"
							      "------------------------\nLATEST DETECTED DEADLOCK\n------------------------\n"
							      "UPDATE t SET password = 'x'\n"
							      "------------\nTRANSACTIONS\n------------\n---TRANSACTION 1, ACTIVE\nSET PASSWORD = 'y'\n"
							      "--------\nFILE I/O\n--------\nPending flushes: log 1");

	assert_string_equal(text, "\nSEMAPHORES\nOS WAIT ARRAY INFO: signal count 3\n\nFILE I/O\nPending flushes: log 1\n");
	_cleanup_free_ char *none = engine_without_statements("");
	assert_string_equal(none, "");
}

static int setup(void **)
{
	return mkdtemp(dir) ? 0 : -1;
}

static int teardown(void **)
{
	struct error ignored;

	return tree_remove("/tmp", dir + strlen("/tmp/"), &ignored);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(its_threads_and_the_reason_are_kept_also_when_it_answers_nothing),
	    cmocka_unit_test(the_last_five_are_kept),
	    cmocka_unit_test(what_the_engine_says_is_kept_without_statements),
	};
	return cmocka_run_group_tests(tests, setup, teardown);
}
