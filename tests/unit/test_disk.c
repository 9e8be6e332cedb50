/* A small write to a disk that is well. */
#include "unit.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/disk.h"
#include "io/files.h"
#include "privileges.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/server/disk.h"

static char dir[] = "/tmp/test-disk-XXXXXX";

TEST(a_disk_that_is_well_takes_a_write_and_keeps_nothing)
{
	int number = disk_try(dir, geteuid(), getegid());

	assert_int_equal(number, 0);
	assert_int_equal(rmdir(dir), 0);
	assert_int_equal(mkdir(dir, 0700), 0);
}

TEST(a_directory_that_is_not_there_is_no_disk)
{
	struct disk disk;

	assert_int_equal(disk_try("/nowhere/at/all", geteuid(), getegid()), ENOENT);
	assert_false(disk_of("/nowhere/at/all", &disk));
}

TEST(of_what_is_no_block_device_nobody_says_how_much_it_does)
{
	struct disk here, proc;
	uint64_t requests, bytes;

	assert_true(disk_of(dir, &here));
	assert_true(disk_of("/proc", &proc));
	assert_false(disk_equal(&here, &proc));
	assert_false(disk_work(&proc, &requests, &bytes));
}

TEST(discards_count_as_work)
{
	uint64_t requests = 0, bytes = 0;

	assert_true(disk_work_parse("  1 90 8 91  7 92 136 93  2 94 95  3 96 200496 97  5 98\n", &requests, &bytes));
	assert_int_equal(requests, 1 + 7 + 3);
	assert_int_equal(bytes, (8 + 136 + 200496) * 512);
	assert_true(disk_work_parse("  1 90 8 91  7 92 136 93  2 94 95\n", &requests, &bytes));
	assert_int_equal(requests, 1 + 7);
	assert_int_equal(bytes, (8 + 136) * 512);
	assert_false(disk_work_parse("1 90 8 91 0 0 0 0 0 0 0 3 96 8 97", &requests, &bytes));
	assert_false(disk_work_parse("1 90 8 91 7", &requests, &bytes));
}

static struct context context_make(void)
{
	static char user[] = "root";
	struct context ctx = {.deadline_ms = clock_now_ms() + 60000};

	ctx.config.user = ctx.config.group = user;
	ctx.config.datadir = dir;
	ctx.run_dir = str_dup(dir);
	context_name_files(&ctx);
	return ctx;
}

static void context_end(struct context *ctx)
{
	struct error ignored;

	(void)file_remove(note_path(ctx, NOTE_DISK), &ignored);
	(void)file_remove(note_path(ctx, NOTE_TRIAL), &ignored);
	(void)file_remove(note_path(ctx, NOTE_STANDSTILL), &ignored);
	store_close(ctx);
}

static void disk_put(const char *path, const char *text)
{
	struct error err;

	assert_int_equal(file_write(path, text, 0600, &err), 0);
}

TEST(an_answer_comes_by_itself)
{
	needs_user_0();
	struct context ctx = context_make();
	struct facts facts = {0};

	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_UNKNOWN);
	disk_ask(&ctx, true);
	disk_observe(&ctx, &facts.disk);
	assert_true(facts.disk.state == DISK_WAITS || facts.disk.state == DISK_WRITES);
	for (uint64_t end = clock_now_ms() + 20000; facts.disk.state != DISK_WRITES && clock_now_ms() < end; clock_pause_ms(5)) {
		facts_clear(&facts);
		disk_observe(&ctx, &facts.disk);
	}
	assert_int_equal(facts.disk.state, DISK_WRITES);
	assert_string_equal(facts.disk.directory, dir);
	facts_clear(&facts);
	context_end(&ctx);
}

TEST(a_write_that_does_not_end_is_an_answer_and_one_whose_process_has_gone_is_none)
{
	struct context ctx = context_make();
	struct facts facts = {0};
	struct error err;
	struct proc self;

	assert_int_equal(proc_of_pid(getpid(), &self, &err), 0);
	_cleanup_free_ char *lives = str_printf("pid=%d start=%llu began=%llu\n/srv/my data", (int)self.pid,
						(unsigned long long)self.start_time, (unsigned long long)clock_now_ms() - 3000);
	disk_put(note_path(&ctx, NOTE_TRIAL), lives);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_WAITS);
	assert_int_equal(facts.disk.counted, TRI_NO);
	assert_true(facts.disk.ms >= 3000 && facts.disk.ms <= 60000);
	assert_string_equal(facts.disk.directory, "/srv/my data");
	facts_clear(&facts);
	_cleanup_free_ char *gone = str_printf("pid=%d start=1 began=%llu\n/srv", (int)self.pid, (unsigned long long)clock_now_ms() - 3000);
	disk_put(note_path(&ctx, NOTE_TRIAL), gone);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_UNKNOWN);
	context_end(&ctx);
}

TEST(the_last_answer_stands_until_the_next_one_is_late)
{
	struct context ctx = context_make();
	struct facts facts = {0};
	struct error err;
	struct proc self;
	unsigned long long now = clock_now_ms();

	assert_int_equal(proc_of_pid(getpid(), &self, &err), 0);
	_cleanup_free_ char *full = str_printf("began=%llu took=4 number=%d ended=1\n/srv", now - 2000, ENOSPC),
			    *begun =
				str_printf("pid=%d start=%llu began=%llu\n/srv", (int)self.pid, (unsigned long long)self.start_time, now),
			    *old = str_printf("began=%llu took=4 ended=1\n/srv", now > 60000 ? now - 60000 : 0);
	disk_put(note_path(&ctx, NOTE_DISK), full);
	disk_put(note_path(&ctx, NOTE_TRIAL), begun);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_FULL);
	facts_clear(&facts);
	disk_put(note_path(&ctx, NOTE_DISK), old);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_WAITS);
	facts_clear(&facts);
	disk_put(note_path(&ctx, NOTE_TRIAL), "what is this");
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_UNKNOWN);
	context_end(&ctx);
}

TEST(a_disk_that_hung_and_is_back_is_not_called_slow)
{
	struct context ctx = context_make();
	struct facts facts = {0};
	unsigned long long began = clock_now_ms() > 30000 ? clock_now_ms() - 30000 : 0;
	_cleanup_free_ char *back = str_printf("began=%llu took=24000 requests=3 counted=1 ended=1\n/srv", began),
			    *slow = str_printf("began=%llu took=24000 requests=120 counted=1 ended=1\n/srv", began);

	disk_put(note_path(&ctx, NOTE_DISK), back);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_UNKNOWN);
	facts_clear(&facts);
	disk_put(note_path(&ctx, NOTE_DISK), slow);
	disk_observe(&ctx, &facts.disk);
	assert_int_equal(facts.disk.state, DISK_WRITES);
	assert_int_equal(facts.disk.requests, 120);
	facts_clear(&facts);
	context_end(&ctx);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_disk_that_is_well_takes_a_write_and_keeps_nothing),
	    cmocka_unit_test(a_directory_that_is_not_there_is_no_disk),
	    cmocka_unit_test(of_what_is_no_block_device_nobody_says_how_much_it_does),
	    cmocka_unit_test(discards_count_as_work),
	    cmocka_unit_test(an_answer_comes_by_itself),
	    cmocka_unit_test(a_write_that_does_not_end_is_an_answer_and_one_whose_process_has_gone_is_none),
	    cmocka_unit_test(the_last_answer_stands_until_the_next_one_is_late),
	    cmocka_unit_test(a_disk_that_hung_and_is_back_is_not_called_slow),
	};

	root_pretend();
	if (!mkdtemp(dir))
		return 1;
	int failed = cmocka_run_group_tests(tests, nullptr, nullptr);
	rmdir(dir);
	return failed;
}
