/* on_role_change: when a call may run, which files are run, how a program ends, and what `systole` says of it. */
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/view/hook.h"
#include "core/report/role_call.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/files_trust.h"
#include "io/proc.h"
#include "io/proc_program.h"
#include "unit.h"

static char top[] = "/tmp/systole-hook-XXXXXX";

/* Runs shell commands in the test's directory. */
static void shell(const char *commands)
{
	_cleanup_free_ char *script = str_printf("umask 022; cd %s && %s", top, commands);
	char *const argv[] = {(char *)"/bin/sh", (char *)"-ec", script, nullptr};
	int status = -1;
	assert_int_equal(proc_help(&(struct proc_helper){.argv = argv, .input = -1, .uid = geteuid(), .gid = getegid()},
				   clock_now_ms() + 60000, &status, nullptr, nullptr, nullptr),
			 0);
	assert_int_equal(status, 0);
}

TEST(only_a_primary_with_quorum_that_nobody_has_superseded_announces_itself)
{
	static const enum tri values[] = {TRI_UNKNOWN, TRI_YES, TRI_NO};
	for (unsigned int i = 0; i < 27; i++) {
		const struct call_facts facts = {.primary = values[i % 3], .quorum = values[i / 3 % 3], .superseded = values[i / 9]};
		bool holds = facts.primary == TRI_YES && facts.quorum == TRI_YES;
		assert_int_equal(why_not_announce(&facts, false) == nullptr, holds && facts.superseded == TRI_NO);
		assert_int_equal(why_not_announce(&facts, true) == nullptr, holds && facts.superseded != TRI_YES);
	}
}

TEST(limits_and_pauses_grow_up_to_a_bound)
{
	assert_int_equal(call_limit_ms(0), 30000);
	assert_int_equal(call_limit_ms(1), 60000);
	assert_int_equal(call_limit_ms(UINT64_MAX), 240000);
	assert_int_equal(call_pause_ms(CALL_PRIMARY, 1), 500);
	assert_int_equal(call_pause_ms(CALL_PRIMARY, 64), 8000);
	assert_int_equal(call_pause_ms(CALL_STOPPED, 64), 30000);
}

TEST(a_line_is_refused_or_comes_back_the_same)
{
	static const char *const pieces[] = {"primary ", "stopped ", "unknown ", "done ", "failed ",
					     "7",	 "7 ",	     " ",	 "x",	  "99999999999999999999"};
	unsigned int seed = 71, taken = 0;
	for (int i = 0; i < 200000; i++) {
		_cleanup_strbuf_ struct strbuf line = {0};
		_cleanup_(role_call_clear) struct role_call call = {0}, again = {0};
		for (int n = rand_r(&seed) % 7; n; n--)
			strbuf_add(&line, pieces[(size_t)rand_r(&seed) % countof(pieces)]);
		if (!role_call_parse(line.text, &call))
			continue;
		_cleanup_free_ char *text = role_call_format(&call);
		assert_true(call.role != CALL_UNKNOWN && role_call_parse(text, &again));
		assert_true(again.role == call.role && again.epoch == call.epoch && again.state == call.state &&
			    str_equal(again.text, call.text));
		taken++;
	}
	assert_true(taken > 10);
}

TEST(only_what_its_owner_alone_can_change_is_run)
{
	static const struct {
		const char *change, *path, *said; /* said NULL: it is trusted */
	} rows[] = {
	    {":", "/a/b/p", nullptr},
	    {":", "//a/./b/../b/p", nullptr},
	    {"ln -s a/b l; ln -s /l/p q", "/q", nullptr},
	    {"ln -s ../../../a/b/p a/l", "/a/l", nullptr},
	    {"chmod g+w a/b/p", "/a/b/p", "chmod go-w /a/b/p"},
	    {"chmod o+w a/b/p; ln -s a/b/p q", "/q", "chmod go-w /a/b/p"},
	    {"chmod g+w a", "/a/b/p", "the directory /a."},
	    {"chmod 1777 a/b", "/a/b/p", "the directory /a/b."},
	    {"chmod o+w .", "/a/b/p", "the directory /."},
	    {"mkdir -m 777 open; ln -s /a/b/p open/l; ln -s open/l q", "/q", "the directory /open."},
	    {"mkdir -m 777 open; ln -s open/../a/b/p q", "/q", "the directory /open."},
	    {"chmod o+w sh", "/a/b/p", "the interpreter of /a/b/p: others than root can write to /sh"},
	    {"rm sh", "/a/b/p", "the interpreter of /a/b/p: /sh does not exist"},
	    {"chmod -x a/b/p", "/a/b/p", "chmod u+x /a/b/p"},
	    {"printf '#!/sh\\r\\n' > a/b/p", "/a/b/p", "CR LF"},
	    {"echo true > a/b/p", "/a/b/p", "#!/bin/sh"},
	    {"ln -s q q", "/q", "leads nowhere"},
	    {":", "/a/b/p --fast", "without arguments"},
	    {":", "/a/b", "is not a file"},
	};
	_cleanup_free_ char *root = str_printf("%s/root", top);
	for (size_t i = 0; i < countof(rows); i++) {
		_cleanup_free_ char *commands = str_printf("rm -rf root; mkdir -p root/a/b; cd root; printf '\\177ELF' > sh; "
							   "echo '#! /sh -e' > a/b/p; chmod +x sh a/b/p; %s",
							   rows[i].change);
		struct error err = {0};
		shell(commands);
		int rc = program_trust(root, geteuid(), rows[i].path, &err);
		if (rows[i].said ? rc == 0 || !strstr(err.sentence, rows[i].said) : rc != 0)
			fail_msg("%s, %s: %s", rows[i].change, rows[i].path, rc ? err.sentence : "trusted");
	}
}

TEST(a_file_of_another_user_is_not_run)
{
	_cleanup_free_ char *root = str_printf("%s/other", top);
	struct error err = {0};
	shell("mkdir other; printf '\\177ELF' > other/p; chmod +x other/p; [ \"$(id -u)\" != 0 ] || chown 1 other/p");
	assert_int_equal(program_trust(root, 0, "/p", &err), -1);
	assert_int_equal(err.code, OCF_ERR_PERM);
}

static bool until_file(void *data)
{
	return !data || path_exists(data) != PRESENCE_YES;
}

static enum program_end script_call(const char *script, uint64_t limit_ms, char *stop_file, struct error *err)
{
	_cleanup_free_ char *text = str_printf("cd %s; %s", top, script), *tag = str_printf("SYSTOLE_CALL=%s", top);
	char *const argv[] = {(char *)"/bin/sh", (char *)"-c", text, nullptr};
	return user_program_run(&(struct user_program){argv, tag, limit_ms, until_file, stop_file}, err);
}

TEST(a_failure_has_the_last_words_of_the_program)
{
	static const char *const rows[][2] = {
	    {"echo first; echo ' then  this' >&2; echo; exit 3", "exit status 3: first then this"},
	    {"exit 1", "exit status 1: it printed nothing"},
	    {"printf 'a\\0b\\033c\\303\\244'; kill -9 $$", "signal 9: a b c??"},
	    {"head -c 300000 /dev/zero | tr '\\0' x; echo; echo denied; exit 2", "exit status 2: denied"},
	};
	struct error err = {0};
	for (size_t i = 0; i < countof(rows); i++) {
		assert_int_equal(script_call(rows[i][0], 60000, nullptr, &err), PROGRAM_FAILED);
		assert_string_equal(err.sentence, rows[i][1]);
	}
	assert_int_equal(script_call("echo noise >&2", 60000, nullptr, &err), PROGRAM_SUCCEEDED);
}

TEST(a_program_that_prints_for_ever_is_killed_at_its_limit)
{
	struct error err = {0};
	assert_int_equal(script_call("yes", 300, nullptr, &err), PROGRAM_TIMED_OUT);
	assert_true(str_starts(err.sentence, "killed after"));
}

#define CHILDREN                                                             \
	"rm -f one two end; setsid sh -c 'echo $$ > one; exec sleep 600' & " \
	"env -i /bin/sh -c 'echo $$ > two; exec sleep 600' & until [ -s one ] && [ -s two ]; do sleep 0.02; done; "

static void children_require_dead(void)
{
	shell("for pid in $(cat one two); do n=0; while grep -qs '^State:.[^ZX]' /proc/$pid/status; do "
	      "[ $((n += 1)) -lt 300 ] || { kill $pid; exit 1; }; sleep 0.1; done; done");
}

TEST(its_children_end_with_it_also_in_another_session_or_without_its_environment)
{
	_cleanup_free_ char *end = str_printf("%s/end", top);
	struct error err = {0};
	assert_int_equal(script_call(CHILDREN "touch end; wait", 60000, end, &err), PROGRAM_CANCELLED);
	children_require_dead();
	assert_int_equal(script_call(CHILDREN "exit 0", 60000, nullptr, &err), PROGRAM_SUCCEEDED);
	children_require_dead();
}

TEST(a_primary_is_announced_only_by_the_success_of_its_own_epoch)
{
	static const char *const rows[][2] = {
	    {"primary 5 done 1", nullptr},
	    {"primary 4 done 1", "on_role_change has not begun"},
	    {"replica 5 done 1", "on_role_change has not begun"},
	    {nullptr, "on_role_change has not begun"},
	    {"primary 5 pending 1", "on_role_change is still running"},
	    {"primary 5 failed 1 its words", "its words"},
	};
	char *parameters[] = {(char *)"OCF_RESKEY_on_role_change=/p", nullptr};
	for (size_t i = 0; i < countof(rows); i++) {
		const struct node_view node = {.hook = (char *)rows[i][0], .published.epoch = 5};
		_cleanup_free_ char *why = why_not_announced(&(struct database){.parameters = parameters}, &node);
		assert_true(str_equal(why, rows[i][1]));
		assert_null(why_not_announced(&(struct database){.parameters = parameters + 1}, &node));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_a_primary_with_quorum_that_nobody_has_superseded_announces_itself),
	    cmocka_unit_test(limits_and_pauses_grow_up_to_a_bound),
	    cmocka_unit_test(a_line_is_refused_or_comes_back_the_same),
	    cmocka_unit_test(only_what_its_owner_alone_can_change_is_run),
	    cmocka_unit_test(a_file_of_another_user_is_not_run),
	    cmocka_unit_test(a_failure_has_the_last_words_of_the_program),
	    cmocka_unit_test(a_program_that_prints_for_ever_is_killed_at_its_limit),
	    cmocka_unit_test(its_children_end_with_it_also_in_another_session_or_without_its_environment),
	    cmocka_unit_test(a_primary_is_announced_only_by_the_success_of_its_own_epoch),
	};
	if (!mkdtemp(top))
		return 1;
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
	(void)tree_remove("/tmp", top + strlen("/tmp/"), nullptr);
	return failed;
}
