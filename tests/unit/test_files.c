/* Small files: whole or not at all, and never something that only looks like one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "base/str.h"
#include "io/files.h"
#include "io/files_links.h"
#include "privileges.h"

static char dir[64];

static const char *in_dir(const char *name)
{
	static char path[256];

	snprintf(path, sizeof(path), "%s/%s", dir, name);
	return path;
}

static void put(const char *name, const char *bytes, size_t length)
{
	int fd = open(in_dir(name), O_WRONLY | O_CREAT | O_TRUNC, 0644);

	assert_true(fd >= 0);
	assert_int_equal(write(fd, bytes, length), length);
	close(fd);
}

static void written_text_is_read_back(void **)
{
	_cleanup_free_ char *text = nullptr;
	struct error err = {0};
	struct stat st;

	assert_int_equal(file_write_durably(in_dir("a"), "one\n", 0640, &err), 0);
	assert_int_equal(file_write(in_dir("a"), "two\n", 0640, &err), 0);
	assert_int_equal(file_read(in_dir("a"), 100, &text, &err), 0);
	assert_string_equal(text, "two\n");
	assert_int_equal(stat(in_dir("a"), &st), 0);
	assert_int_equal(st.st_mode & 07777, 0640);
	assert_int_equal(unlink(in_dir("a")), 0);
	assert_int_equal(dir_is_empty(dir), PRESENCE_YES);
}

static void a_file_is_replaced_by_its_spare_again_and_again(void **)
{
	static const char *const texts[] = {"short\n", "longer than before\n", "x\n"};
	_cleanup_free_ char *path = str_dup(in_dir("a")), *spare = str_dup(in_dir("spare"));
	struct stat before, after;

	assert_int_equal(file_write(path, "the first text\n", 0600, nullptr), 0);
	assert_int_equal(file_write_by_spare(path, spare, "no spare\n", nullptr), -1);
	assert_int_equal(file_write(spare, "the first text\n", 0600, nullptr), 0);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		_cleanup_free_ char *text = nullptr;

		assert_int_equal(stat(spare, &before), 0);
		assert_int_equal(file_write_by_spare(path, spare, texts[i], nullptr), 0);
		assert_int_equal(file_read(path, 100, &text, nullptr), 0);
		assert_string_equal(text, texts[i]);
		assert_int_equal(stat(path, &after), 0);
		assert_int_equal(after.st_ino, before.st_ino);
	}
	assert_int_equal(unlink(path) | unlink(spare), 0);
}

static void nothing_is_left_when_the_target_cannot_be_replaced(void **)
{
	struct error err = {0};

	assert_int_equal(mkdir(in_dir("d"), 0755), 0);
	assert_int_equal(file_write(in_dir("d"), "x", 0600, &err), -1);
	assert_non_null(strstr(err.sentence, in_dir("d")));
	assert_int_equal(rmdir(in_dir("d")), 0);
	assert_int_equal(rmdir(dir), 0);
	assert_int_equal(mkdir(dir, 0700), 0);
}

static void a_file_that_is_not_there_is_no_error(void **)
{
	char *text = dir;
	struct error err = {0};

	assert_int_equal(file_read(in_dir("none"), 100, &text, &err), 0);
	assert_null(text);
	text = dir;
	assert_int_equal(file_read_secret(in_dir("none"), 100, &text, &err), 0);
	assert_null(text);
	assert_int_equal(file_remove(in_dir("none"), &err), 0);
}

static void refused(const char *name, size_t max, const char *because)
{
	char *text = dir;
	struct error err = {0};

	assert_int_equal(file_read(in_dir(name), max, &text, &err), -1);
	assert_ptr_equal(text, dir);
	assert_non_null(strstr(err.sentence, in_dir(name)));
	if (!strstr(err.sentence, because))
		fail_msg("'%s' does not say '%s'", err.sentence, because);
}

static void what_is_no_small_text_file_is_refused(void **)
{
	_cleanup_free_ char *text = nullptr;

	put("nul", "a\0b", 3);
	refused("nul", 100, "NUL");
	put("big", "12345", 5);
	refused("big", 4, "5 bytes");
	assert_int_equal(file_read(in_dir("big"), 5, &text, nullptr), 0);
	assert_string_equal(text, "12345");
	assert_int_equal(mkfifo(in_dir("fifo"), 0600), 0);
	refused("fifo", 100, "not a regular file");
	assert_int_equal(mkdir(in_dir("sub"), 0700), 0);
	refused("sub", 100, "not a regular file");
	unlink(in_dir("nul"));
	unlink(in_dir("big"));
	unlink(in_dir("fifo"));
	rmdir(in_dir("sub"));
}

static void a_secret_that_others_may_read_is_refused(void **)
{
	char *text = dir;
	struct error err = {0};

	put("secret", "pw", 2);
	assert_int_equal(chmod(in_dir("secret"), 0640), 0);
	assert_int_equal(file_read_secret(in_dir("secret"), 100, &text, &err), -1);
	assert_int_equal(err.code, OCF_ERR_PERM);
	assert_non_null(strstr(err.sentence, "0640"));
	assert_non_null(strstr(err.sentence, "chmod 600"));
	assert_ptr_equal(text, dir);
	unlink(in_dir("secret"));
}

TEST(a_secret_that_only_root_may_read_is_read)
{
	needs_user_0();
	_cleanup_free_ char *text = nullptr;

	put("secret", "pw", 2);
	assert_int_equal(chmod(in_dir("secret"), 0600), 0);
	assert_int_equal(file_read_secret(in_dir("secret"), 100, &text, nullptr), 0);
	assert_string_equal(text, "pw");
	unlink(in_dir("secret"));
}

TEST(a_secret_of_another_user_is_refused)
{
	needs_real_root();
	struct error err = {0};
	char *text = nullptr;

	put("secret", "pw", 2);
	assert_int_equal(chmod(in_dir("secret"), 0600), 0);
	assert_int_equal(chown(in_dir("secret"), 65534, 65534), 0);
	assert_int_equal(file_read_secret(in_dir("secret"), 100, &text, &err), -1);
	assert_non_null(strstr(err.sentence, "belongs to uid 65534"));
	unlink(in_dir("secret"));
}

static void directories_are_made_where_they_are_missing(void **)
{
	_cleanup_free_ char *path = str_printf("%s/x/y", dir);
	struct error err = {0};
	struct stat st;

	assert_int_equal(mkdir(in_dir("x"), 0711), 0);
	assert_int_equal(dir_make(path, 0750, getuid(), getgid(), &err), 0);
	assert_int_equal(dir_make(path, 0700, getuid(), getgid(), &err), 0);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0750);
	assert_int_equal(stat(in_dir("x"), &st), 0);
	assert_int_equal(st.st_mode & 07777, 0711);
	put("x/file", "", 0);
	assert_int_equal(dir_make(in_dir("x/file/z"), 0700, getuid(), getgid(), &err), -1);
	assert_non_null(strstr(err.sentence, "file"));
	assert_int_equal(dir_make("relative", 0700, getuid(), getgid(), &err), -1);
	unlink(in_dir("x/file"));
	rmdir(path);
	rmdir(in_dir("x"));
}

static void a_directory_that_cannot_be_seen_is_not_empty(void **)
{
	assert_int_equal(dir_is_empty(in_dir("none")), PRESENCE_UNKNOWN);
	assert_int_equal(dir_is_empty(dir), PRESENCE_YES);
	put(".hidden", "", 0);
	assert_int_equal(mkdir(in_dir("lost+found"), 0700), 0);
	assert_int_equal(dir_is_empty(dir), PRESENCE_YES);
	put("ibdata1", "", 0);
	assert_int_equal(dir_is_empty(dir), PRESENCE_NO);
	unlink(in_dir(".hidden"));
	unlink(in_dir("ibdata1"));
	rmdir(in_dir("lost+found"));
}

static void a_link_to_nowhere_says_nothing(void **)
{
	_cleanup_free_ char *link = str_dup(in_dir("link"));
	uid_t uid;
	gid_t gid;

	assert_int_equal(path_exists(in_dir("none")), PRESENCE_NO);
	assert_int_equal(path_exists(dir), PRESENCE_YES);
	assert_int_equal(symlink("/nowhere/at/all", link), 0);
	assert_int_equal(path_exists(link), PRESENCE_UNKNOWN);
	assert_int_equal(path_same(link, dir), PRESENCE_UNKNOWN);
	assert_int_equal(unlink(link), 0);
	assert_int_equal(symlink(dir, link), 0);
	assert_int_equal(path_same(link, dir), PRESENCE_YES);
	assert_int_equal(path_same("/", dir), PRESENCE_NO);
	assert_int_equal(path_owner(link, &uid, &gid, nullptr), 0);
	assert_int_equal(uid, geteuid());
	assert_int_equal(unlink(link), 0);
}

static int open_dir(const char *name)
{
	int fd = open(in_dir(name), O_RDONLY | O_DIRECTORY);

	assert_true(fd >= 0);
	return fd;
}

/* The server's user owns the directory, and may put anything there at any time. */
static void a_link_is_no_directory_to_work_in(void **)
{
	struct error err = {0};
	int parent, fd = -1;

	assert_int_equal(mkdir(in_dir("data"), 0700), 0);
	parent = open_dir("data");
	assert_int_equal(symlinkat("/etc", parent, "copy"), 0);
	assert_int_equal(dir_enter(parent, "none", &fd, &err), 0);
	assert_int_equal(fd, -1);
	assert_int_equal(dir_enter(parent, "copy", &fd, &err), -1);
	assert_non_null(strstr(err.sentence, "copy is a link"));
	assert_int_equal(dir_enter_made(parent, "copy", false, &fd, &err), -1);
	assert_int_equal(fd, -1);
	assert_int_equal(unlinkat(parent, "copy", 0), 0);
	assert_int_equal(dir_enter_made(parent, "copy", true, &fd, &err), 0);
	close(fd);
	assert_int_equal(dir_enter(parent, "copy", &fd, &err), 0);
	close(fd);
	close(parent);
	assert_int_equal(tree_remove(dir, "data", &err), 0);
}

TEST(another_users_directory_is_not_taken_for_our_own)
{
	needs_real_root();
	struct error err = {0};
	int fd = -1;

	assert_int_equal(mkdir(in_dir("data"), 0700), 0);
	assert_int_equal(dir_make(in_dir("data/copy"), 0700, 65534, 65534, &err), 0);
	int parent = open_dir("data");
	assert_int_equal(dir_enter_made(parent, "copy", true, &fd, &err), -1);
	assert_non_null(strstr(err.sentence, "somebody else"));
	assert_int_equal(dir_enter_made(parent, "copy", false, &fd, &err), 0);
	close(fd);
	close(parent);
	assert_int_equal(tree_remove(dir, "data", &err), 0);
}

static void entries_are_moved_and_nothing_is_replaced(void **)
{
	struct error err = {0};
	int from, to;

	assert_int_equal(mkdir(in_dir("from"), 0700), 0);
	assert_int_equal(mkdir(in_dir("to"), 0700), 0);
	from = open_dir("from");
	to = open_dir("to");
	put("from/.own", "", 0);
	put("from/a", "new", 3);
	assert_int_equal(mkdir(in_dir("from/lost+found"), 0700), 0);
	assert_int_equal(symlink("/etc", in_dir("from/link")), 0);
	assert_int_equal(entries_move(from, to, &err), 0);
	assert_int_equal(dir_is_empty(in_dir("from")), PRESENCE_YES);
	assert_int_equal(path_exists(in_dir("from/.own")), PRESENCE_YES);
	assert_int_equal(path_exists(in_dir("to/a")), PRESENCE_YES);
	assert_int_equal(path_same(in_dir("to/link"), "/etc"), PRESENCE_YES);
	put("from/a", "newer", 5);
	assert_int_equal(entries_move(from, to, &err), -1);
	assert_int_equal(path_exists(in_dir("from/a")), PRESENCE_YES);
	close(from);
	close(to);
	assert_int_equal(tree_remove(dir, "from", &err), 0);
	assert_int_equal(tree_remove(dir, "to", &err), 0);
}

/* The list of binary logs is the server's user's to write: it may name any file, also by way of a directory that is a link. */
static void only_a_plain_file_of_its_owner_is_opened_to_be_cut(void **)
{
	_cleanup_free_ char *path = str_dup(in_dir("binlog")), *other = str_dup(in_dir("other")), *text = nullptr;
	struct file_map map = {0};
	struct error err = {0};
	int fd = -1;

	put("binlog", "12345", 5);
	assert_int_equal(file_open_of(path, geteuid() + 1, &fd, &err), -1);
	assert_non_null(strstr(err.sentence, path));
	assert_int_equal(link(path, other), 0);
	assert_int_equal(file_open_of(path, geteuid(), &fd, &err), -1);
	assert_int_equal(unlink(other), 0);
	assert_int_equal(symlink(path, other), 0);
	assert_int_equal(file_open_of(other, geteuid(), &fd, &err), -1);
	assert_int_equal(fd, -1);
	assert_int_equal(unlink(other), 0);
	assert_int_equal(file_open_of(path, geteuid(), &fd, &err), 0);
	assert_int_equal(file_map_open(fd, path, &map, &err), 0);
	assert_memory_equal(map.bytes, "12345", 5);
	file_unmap(&map);
	assert_int_equal(file_cut(fd, path, 6, &err), -1);
	/* Another file has its name now. */
	assert_int_equal(rename(path, other), 0);
	put("binlog", "12345", 5);
	assert_int_equal(file_cut(fd, path, 2, &err), 0);
	close(fd);
	assert_int_equal(file_read(path, 10, &text, &err), 0);
	assert_string_equal(text, "12345");
	assert_int_equal(unlink(path), 0);
	assert_int_equal(unlink(other), 0);
}

/* What was written an hour ahead of a clock that was set back since is not new for an hour. */
static void a_clock_that_was_set_back_makes_no_file_new(void **)
{
	struct timespec times[2] = {{.tv_nsec = UTIME_OMIT}, {.tv_sec = time(nullptr) + 3600}};
	uint64_t age_ms = 0;

	put("ahead", "", 0);
	assert_true(file_age_ms(in_dir("ahead"), &age_ms));
	assert_true(age_ms <= 10000);
	assert_int_equal(utimensat(AT_FDCWD, in_dir("ahead"), times, 0), 0);
	assert_true(file_age_ms(in_dir("ahead"), &age_ms));
	assert_true(age_ms >= 3590000 && age_ms <= 3600000);
	assert_int_equal(unlink(in_dir("ahead")), 0);
}

static void an_account_that_does_not_exist_is_not_installed(void **)
{
	struct error err = {0};
	uid_t uid = 1;
	gid_t gid = 1;

	assert_int_equal(account_ids("root", nullptr, &uid, &gid, &err), 0);
	assert_int_equal(uid, 0);
	assert_int_equal(account_ids("no-such-user", "", &uid, &gid, &err), -1);
	assert_int_equal(err.code, OCF_ERR_INSTALLED);
	assert_int_equal(account_ids("root", "no-such-group", &uid, &gid, &err), -1);
	assert_int_equal(err.code, OCF_ERR_INSTALLED);
	assert_non_null(strstr(err.sentence, "no-such-group"));
}

static void a_directory_on_which_a_disk_is_mounted_is_found(void **)
{
	_cleanup_free_ char *none = entry_mounted(dir), *some = entry_mounted("/");

	assert_null(none);
	assert_non_null(some); /* /proc, at least */
}

static void another_users_link_leads_only_to_that_users_directories(void **)
{
	_cleanup_free_ char *through = str_dup(in_dir("home/data/file")), *above = str_dup(in_dir("home/data"));
	const uid_t user = 12345;
	struct error err = {0};
	int fd;

	needs_real_root();
	assert_int_equal(dir_make(in_dir("home"), 0700, user, user, &err), 0);
	assert_int_equal(mkdir(in_dir("roots"), 0700), 0);
	put("roots/file", "", 0);
	assert_int_equal(symlink("../roots", above), 0);
	assert_int_equal(file_write(through, "by root's link", 0600, &err), 0);
	assert_int_equal(lchown(above, user, user), 0);
	assert_int_equal(file_write(through, "", 0600, &err), -1);
	assert_non_null(strstr(err.sentence, "is not root's"));
	assert_int_equal(file_write_for(through, "", 0, user, user, &err), -1);
	assert_int_equal(dir_give(above, user, user, &err), -1);
	assert_int_equal(file_save(in_dir("home/data/new"), nullptr, 0, &err), -1);
	assert_int_equal(dir_make(in_dir("home/data/tmp"), 0700, user, user, &err), -1);
	assert_int_equal(dir_open(above, &fd, &err), -1);
	assert_int_equal(file_remove(through, &err), -1);
	assert_int_equal(tree_remove(above, "file", &err), -1);
	assert_false(file_claim(through, in_dir("home/taken")));

	assert_int_equal(symlink("roots", in_dir("fixed")), 0);
	assert_int_equal(lchown(in_dir("fixed"), user, user), 0);
	assert_int_equal(file_write(in_dir("fixed/file"), "the user cannot replace this link", 0600, &err), 0);
	assert_int_equal(chown(in_dir("roots"), user, user), 0);
	assert_int_equal(file_remove(through, &err), 0);
	assert_int_equal(rmdir(in_dir("roots")), 0);
	assert_int_equal(tree_remove(dir, "home", &err) || file_remove(in_dir("fixed"), &err), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(written_text_is_read_back),
	    cmocka_unit_test(a_file_is_replaced_by_its_spare_again_and_again),
	    cmocka_unit_test(nothing_is_left_when_the_target_cannot_be_replaced),
	    cmocka_unit_test(a_file_that_is_not_there_is_no_error),
	    cmocka_unit_test(what_is_no_small_text_file_is_refused),
	    cmocka_unit_test(a_secret_that_others_may_read_is_refused),
	    cmocka_unit_test(a_secret_that_only_root_may_read_is_read),
	    cmocka_unit_test(a_secret_of_another_user_is_refused),
	    cmocka_unit_test(directories_are_made_where_they_are_missing),
	    cmocka_unit_test(a_directory_that_cannot_be_seen_is_not_empty),
	    cmocka_unit_test(a_link_to_nowhere_says_nothing),
	    cmocka_unit_test(a_link_is_no_directory_to_work_in),
	    cmocka_unit_test(another_users_directory_is_not_taken_for_our_own),
	    cmocka_unit_test(another_users_link_leads_only_to_that_users_directories),
	    cmocka_unit_test(entries_are_moved_and_nothing_is_replaced),
	    cmocka_unit_test(only_a_plain_file_of_its_owner_is_opened_to_be_cut),
	    cmocka_unit_test(a_clock_that_was_set_back_makes_no_file_new),
	    cmocka_unit_test(an_account_that_does_not_exist_is_not_installed),
	    cmocka_unit_test(a_directory_on_which_a_disk_is_mounted_is_found),
	};
	int failed;

	root_pretend();
	snprintf(dir, sizeof(dir), "/tmp/systole-files.XXXXXX");
	if (!mkdtemp(dir))
		return 99;
	failed = cmocka_run_group_tests_name("files", tests, nullptr, nullptr);
	rmdir(dir);
	return failed;
}
