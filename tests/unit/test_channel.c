/* The program that carries copies, as its two sides run it: in a network of its own, without root where the kernel lets it. */
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/parse.h"
#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "network.h"
#include "unit.h"

#define PROGRAM "src/channel/channel"
#define PORT "13306"
#define PORT_NUMBER 13306

static char dir[] = "/tmp/systole-channel-XXXXXX";

static char *in_dir(const char *name)
{
	return str_printf("%s/%s", dir, name);
}

/* Starts PROGRAM with standard input and output from and to these files (NULL: /dev/null). */
static pid_t start(const char *input, const char *output, char *const *argv)
{
	pid_t pid = fork();

	assert_true(pid >= 0);
	if (pid > 0)
		return pid;
	int in = open(input ? input : "/dev/null", O_RDONLY), out = open(output ? output : "/dev/null", O_WRONLY | O_CREAT | O_TRUNC, 0600),
	    null = open("/dev/null", O_WRONLY);
	dup2(in, 0);
	dup2(out, 1);
	dup2(null, 2);
	execv(PROGRAM, argv);
	_exit(127);
}

static int status_of(pid_t pid)
{
	int status = 0;

	assert_int_equal(waitpid(pid, &status, 0), pid);
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* The file that it is in; *ret_print: its fingerprint. The caller frees both. */
static char *identity(const char *name, char **ret_print)
{
	char *path = in_dir(name), *text = nullptr;
	char *const argv[] = {(char *)PROGRAM, (char *)"identity", nullptr};
	struct error err;

	assert_int_equal(status_of(start(nullptr, path, argv)), 0);
	assert_int_equal(file_read(path, 65536, &text, &err), 0);
	*ret_print = str_ndup(text, strcspn(text, "\n"));
	assert_int_equal(strlen(*ret_print), 64);
	free(text);
	return path;
}

struct sides {
	char *giver, *giver_print, *taker, *taker_print, *data, *got, *count;
};

static void sides_clear(struct sides *s)
{
	char **all[] = {&s->giver, &s->giver_print, &s->taker, &s->taker_print, &s->data, &s->got, &s->count};

	for (size_t i = 0; i < countof(all); i++)
		str_set(all[i], nullptr);
}

static struct sides sides_make(size_t bytes)
{
	needs_own_network();
	struct sides s = {.data = in_dir("data"), .got = in_dir("got"), .count = in_dir("count")};
	FILE *file = fopen(s.data, "w");

	s.giver = identity("giver", &s.giver_print);
	s.taker = identity("taker", &s.taker_print);
	assert_non_null(file);
	for (size_t i = 0; i < bytes; i++)
		fputc((int)(i * 7 + i / 251) & 0xff, file);
	assert_int_equal(fclose(file), 0);
	return s;
}

static pid_t take(const struct sides *s, const char *print)
{
	char *const argv[] = {(char *)PROGRAM, (char *)"receive", s->taker, (char *)print, (char *)"5", s->count, (char *)PORT, nullptr};

	return start(nullptr, s->got, argv);
}

static pid_t give(const struct sides *s, const char *input, const char *print, const char *rate)
{
	char *const argv[] = {(char *)PROGRAM, (char *)"send",	    s->giver,	  (char *)print, (char *)"5",
			      (char *)rate,    (char *)"127.0.0.1", (char *)PORT, nullptr};

	return start(input, nullptr, argv);
}

static off_t size_of(const char *path)
{
	struct stat st;

	return stat(path, &st) ? -1 : st.st_size;
}

TEST(what_is_sent_arrives_as_it_was)
{
	_cleanup_(sides_clear) struct sides s = sides_make(3000001);
	_cleanup_free_ char *count = nullptr;
	struct error err;
	pid_t taker = take(&s, s.giver_print), giver = give(&s, s.data, s.taker_print, "0");

	assert_int_equal(status_of(giver), 0);
	assert_int_equal(status_of(taker), 0);
	char *const same[] = {(char *)"cmp", (char *)"-s", s.data, s.got, nullptr};
	pid_t compare = fork();
	if (compare == 0) {
		execvp("cmp", same);
		_exit(127);
	}
	assert_int_equal(status_of(compare), 0);
	assert_int_equal(file_read(s.count, 64, &count, &err), 0);
	assert_string_equal(count, "3000001");
}

TEST(a_sender_that_was_not_announced_is_turned_away_and_the_right_one_is_heard_after_it)
{
	_cleanup_(sides_clear) struct sides s = sides_make(100000);
	struct sides stranger = s;
	pid_t taker = take(&s, s.giver_print);

	/* It has the taker's own identity, which is a good one, only not the announced. */
	stranger.giver = s.taker;
	pid_t wrong = give(&stranger, s.data, s.taker_print, "0");
	assert_int_equal(status_of(wrong), 1);
	assert_int_equal(size_of(s.got), 0);
	assert_int_equal(status_of(give(&s, s.data, s.taker_print, "0")), 0);
	assert_int_equal(status_of(taker), 0);
	assert_int_equal(size_of(s.got), 100000);
}

/* The port is the server's own: its clients come, and wait for a greeting. */
static int silent_client(void)
{
	const struct sockaddr_in address = {
	    .sin_family = AF_INET, .sin_port = htons(PORT_NUMBER), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	for (int i = 0; i < 200 && connect(fd, (const struct sockaddr *)&address, sizeof(address)); i++)
		clock_pause_ms(10);
	return fd;
}

/* Waits for a process to give up root, and returns its user id then. */
static uint64_t user_of(pid_t pid)
{
	_cleanup_free_ char *path = str_printf("/proc/%d/status", (int)pid);
	uint64_t uid = 0;

	for (uint64_t deadline_ms = clock_now_ms() + 4000; !uid && clock_left_ms(deadline_ms); clock_pause_ms(10)) {
		_cleanup_free_ char *status = nullptr;
		assert_int_equal(file_read(path, 65536, &status, nullptr), 0);
		const char *number = strstr(status, "\nUid:\t") + strlen("\nUid:\t");
		assert_true(parse_digits(&number, &uid));
	}
	return uid;
}

TEST(neither_side_is_root_while_it_waits_for_the_other)
{
	needs_real_root(); /* a user namespace has no other user to become */
	_cleanup_(sides_clear) struct sides s = sides_make(10);

	for (int sends = 0; sends < 2; sends++) {
		pid_t side = sends ? give(&s, s.data, s.taker_print, "0") : take(&s, s.giver_print);
		uint64_t uid = user_of(side);
		kill(side, SIGKILL);
		assert_int_equal(status_of(side), 128 + SIGKILL);
		assert_int_not_equal(uid, 0);
	}
}

TEST(clients_that_wait_for_a_greeting_do_not_hold_up_the_sender)
{
	_cleanup_(sides_clear) struct sides s = sides_make(100000);
	pid_t taker = take(&s, s.giver_print);
	int first = silent_client(), second = silent_client();

	assert_int_equal(status_of(give(&s, s.data, s.taker_print, "0")), 0);
	assert_int_equal(status_of(taker), 0);
	assert_int_equal(size_of(s.got), 100000);
	close(first);
	close(second);
}

/* They begin like a sender does, and then stop: time and again. */
TEST(connections_that_begin_and_say_no_more_do_not_hold_up_the_sender)
{
	_cleanup_(sides_clear) struct sides s = sides_make(100000);
	uint64_t began_ms = clock_now_ms();
	pid_t taker = take(&s, s.giver_print);
	int stalled[3];

	for (size_t i = 0; i < countof(stalled); i++) {
		stalled[i] = silent_client();
		assert_int_equal(write(stalled[i], "\x16\x03\x01", 3), 3);
	}
	assert_int_equal(status_of(give(&s, s.data, s.taker_print, "0")), 0);
	assert_int_equal(status_of(taker), 0);
	assert_int_equal(size_of(s.got), 100000);
	assert_true(clock_now_ms() - began_ms < 4000);
	for (size_t i = 0; i < countof(stalled); i++)
		close(stalled[i]);
}

TEST(nothing_is_sent_to_a_receiver_that_was_not_announced)
{
	_cleanup_(sides_clear) struct sides s = sides_make(100000);
	pid_t taker = take(&s, s.giver_print);

	assert_int_equal(status_of(give(&s, s.data, s.giver_print, "0")), 1);
	assert_int_equal(size_of(s.got), 0);
	assert_int_equal(status_of(taker), 1);
}

TEST(a_copy_that_breaks_off_is_no_copy)
{
	_cleanup_(sides_clear) struct sides s = sides_make(4000000);
	pid_t taker = take(&s, s.giver_print), giver = give(&s, s.data, s.taker_print, "1");

	for (int i = 0; i < 500 && size_of(s.got) < 500000; i++)
		clock_pause_ms(10);
	assert_int_equal(kill(giver, SIGKILL), 0);
	assert_int_equal(status_of(giver), 128 + SIGKILL);
	assert_int_equal(status_of(taker), 1);
	assert_true(size_of(s.got) < 4000000);
}

TEST(a_rate_is_kept)
{
	_cleanup_(sides_clear) struct sides s = sides_make(2u << 20);
	uint64_t began_ms = clock_now_ms();
	pid_t taker = take(&s, s.giver_print), giver = give(&s, s.data, s.taker_print, "2");

	assert_int_equal(status_of(giver), 0);
	assert_int_equal(status_of(taker), 0);
	assert_true(clock_now_ms() - began_ms >= 900);
}

TEST(a_sender_that_does_not_come_is_not_waited_for_for_ever)
{
	_cleanup_(sides_clear) struct sides s = sides_make(10);

	assert_int_equal(status_of(take(&s, s.giver_print)), 1);
}

/* For a copy that comes to a node whose server runs on. */
TEST(a_port_is_named_that_can_be_listened_on)
{
	needs_own_network();
	_cleanup_free_ char *path = in_dir("port"), *text = nullptr;
	char *const argv[] = {(char *)PROGRAM, (char *)"port", nullptr};
	struct error err;

	assert_int_equal(status_of(start(nullptr, path, argv)), 0);
	assert_int_equal(file_read(path, 16, &text, &err), 0);
	const struct sockaddr_in address = {
	    .sin_family = AF_INET, .sin_port = htons((uint16_t)strtoul(text, nullptr, 10)), .sin_addr.s_addr = htonl(INADDR_ANY)};
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_true(ntohs(address.sin_port) >= 1024);
	assert_int_equal(bind(fd, (const struct sockaddr *)&address, sizeof(address)), 0);
	close(fd);
}

/* NULL: it is refused. The caller frees. */
static char *seal_of(const char *key, const char *secret)
{
	_cleanup_free_ char *key_file = in_dir("key"), *secret_file = in_dir("secret"), *seal_file = in_dir("seal");
	char *const argv[] = {(char *)PROGRAM, (char *)"seal", key_file, secret_file, nullptr};
	char *text = nullptr;
	assert_int_equal(file_write(key_file, key, 0600, nullptr), 0);
	assert_int_equal(file_write(secret_file, secret, 0600, nullptr), 0);
	if (status_of(start(nullptr, seal_file, argv)) == 0)
		assert_int_equal(file_read(seal_file, 64, &text, nullptr), 0);
	return text;
}

TEST(a_seal_depends_on_key_and_secret_and_needs_a_long_key)
{
	const char *key = "0123456789012345678901234567890123456789";
	_cleanup_free_ char *one = seal_of(key, "right"), *same = seal_of(key, "right"), *mistyped = seal_of(key, "rihgt"),
			    *foreign = seal_of(key + 1, "right"), *guessable = seal_of("short", "right");
	assert_int_equal(strlen(one), 4);
	assert_string_equal(one, same);
	assert_string_not_equal(one, mistyped);
	assert_string_not_equal(one, foreign);
	assert_null(guessable);
}

TEST(other_words_are_refused)
{
	char *const none[] = {(char *)PROGRAM, nullptr}, *const wrong[] = {(char *)PROGRAM, (char *)"send", (char *)"x", nullptr};

	assert_int_equal(status_of(start(nullptr, nullptr, none)), 2);
	assert_int_equal(status_of(start(nullptr, nullptr, wrong)), 2);
}

TEST(a_certificate_is_valid_only_if_its_root_is_trusted)
{
	_cleanup_free_ char *root = in_dir("root.pem"), *own = in_dir("own.pem");
	char *program = (char *)PROGRAM, *inspect = (char *)"inspect", *name = (char *)"node1";

	assert_int_equal(status_of(start(nullptr, root, (char *[]){program, (char *)"authority", nullptr})), 0);
	assert_int_equal(status_of(start(nullptr, own, (char *[]){program, (char *)"certify", root, name, nullptr})), 0);
	assert_int_equal(status_of(start(nullptr, nullptr, (char *[]){program, inspect, root, own, own, name, nullptr})), 0);
	assert_int_equal(status_of(start(nullptr, nullptr, (char *[]){program, inspect, own, own, own, name, nullptr})), 1);
}

static int network_make(void **)
{
	return network_alone() || !mkdtemp(dir) ? -1 : 0;
}

static int network_forget(void **)
{
	struct error err;

	return tree_remove("/tmp", dir + strlen("/tmp/"), &err);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_is_sent_arrives_as_it_was),
	    cmocka_unit_test(a_sender_that_was_not_announced_is_turned_away_and_the_right_one_is_heard_after_it),
	    cmocka_unit_test(neither_side_is_root_while_it_waits_for_the_other),
	    cmocka_unit_test(clients_that_wait_for_a_greeting_do_not_hold_up_the_sender),
	    cmocka_unit_test(connections_that_begin_and_say_no_more_do_not_hold_up_the_sender),
	    cmocka_unit_test(nothing_is_sent_to_a_receiver_that_was_not_announced),
	    cmocka_unit_test(a_copy_that_breaks_off_is_no_copy),
	    cmocka_unit_test(a_rate_is_kept),
	    cmocka_unit_test(a_sender_that_does_not_come_is_not_waited_for_for_ever),
	    cmocka_unit_test(a_port_is_named_that_can_be_listened_on),
	    cmocka_unit_test(a_seal_depends_on_key_and_secret_and_needs_a_long_key),
	    cmocka_unit_test(a_certificate_is_valid_only_if_its_root_is_trusted),
	    cmocka_unit_test(other_words_are_refused),
	};

	return cmocka_run_group_tests_name("channel", tests, network_make, network_forget);
}
