/* Who wants a new connection is not answered for a while: only at the addresses that were named, and whoever has one keeps it. */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/knock.h"
#include "io/proc.h"
#include "privileges.h"
#include "unit.h"

enum {
	SOON_MS = 100,
	HELD_MS = 1500,
	RETRIED_MS = 5000, /* the kernel tries again after one second, and after two more */
};

static struct proc self;

static void hold(const char *addresses, uint64_t ms)
{
	needs_real_root(); /* the filter is a program in the kernel */
	assert_true(proc_hold_connects(&self, addresses, clock_now_ms() + ms) >= 1);
}

/* Of all addresses of both kinds, as a server's is. */
static int listener(in_port_t *ret_port)
{
	struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_ANY_INIT};
	socklen_t length = sizeof(address);
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0), off = 0;
	assert_int_equal(setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off)), 0);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(fd, 16), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &length), 0);
	*ret_port = address.sin6_port;
	return fd;
}

static int attempt(const char *to, in_port_t port)
{
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = port};
	struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = port};
	bool is_v4 = inet_pton(AF_INET, to, &v4.sin_addr) == 1;
	assert_true(is_v4 || inet_pton(AF_INET6, to, &v6.sin6_addr) == 1);
	int fd = socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	(void)connect(fd, is_v4 ? (struct sockaddr *)&v4 : (struct sockaddr *)&v6, is_v4 ? sizeof(v4) : sizeof(v6));
	return fd;
}

static bool answered(int fd, int ms)
{
	struct pollfd poll_fd = {.fd = fd, .events = POLLOUT};
	return poll(&poll_fd, 1, ms) == 1 && !(poll_fd.revents & (POLLERR | POLLHUP));
}

static void expect(const char *held, const char *to, bool answers)
{
	in_port_t port;
	int server = listener(&port);
	hold(held, 60000);
	int fd = attempt(to, port);
	if (answered(fd, SOON_MS) != answers)
		fail_msg("held \"%s\", %s is %s", held, to, answers ? "not answered" : "answered");
	close(fd);
	close(server);
}

TEST(only_who_connects_to_these_addresses_waits)
{
	expect("127.0.0.1", "127.0.0.1", false);
	expect("127.0.0.1", "127.0.0.2", true);
	expect("127.0.0.1", "::1", true);
	expect("::1", "::1", false);
	expect("::1", "127.0.0.1", true);
	expect("10.0.0.50  127.0.0.2 fd00::1 ::1 ", "127.0.0.2", false);
	expect("10.0.0.50  127.0.0.2 fd00::1 ::1 ", "::1", false);
	expect("nonsense 127.0.0.1/8 1234567890123456789012345678901234567890123456789", "127.0.0.1", true);
	expect("", "127.0.0.1", true);
}

TEST(who_is_connected_stays_so)
{
	in_port_t port;
	int server = listener(&port), fd = attempt("127.0.0.1", port);
	char said = 0;
	assert_true(answered(fd, SOON_MS));
	int accepted = accept(server, nullptr, nullptr);
	hold("127.0.0.1", 60000);
	assert_int_equal(send(fd, "x", 1, MSG_NOSIGNAL), 1);
	assert_int_equal(recv(accepted, &said, 1, 0), 1);
	close(accepted);
	close(fd);
	close(server);
}

TEST(it_ends_by_itself_and_when_it_is_told_to)
{
	in_port_t port;
	int server = listener(&port);
	hold("127.0.0.1", HELD_MS);
	int waits = attempt("127.0.0.1", port);
	assert_false(answered(waits, SOON_MS));
	assert_true(answered(waits, RETRIED_MS));
	hold("127.0.0.1", 60000);
	(void)proc_hold_connects(&self, "", 0);
	int enters = attempt("127.0.0.1", port);
	assert_true(answered(enters, SOON_MS));
	close(enters);
	close(waits);
	close(server);
}

TEST(as_many_sockets_are_counted_as_there_are)
{
	in_port_t port;
	unsigned int before = proc_sockets(&self);
	int server = listener(&port);
	assert_int_equal(proc_sockets(&self), before + 1);
	close(server);
	assert_int_equal(proc_sockets(&self), before);
}

static void say(int from, int to, unsigned int times)
{
	char said;
	while (times--) {
		assert_int_equal(send(from, "x", 1, MSG_NOSIGNAL), 1);
		assert_int_equal(recv(to, &said, 1, 0), 1);
	}
}

TEST(a_client_is_new_until_it_has_said_much_or_nothing_for_long)
{
	const char *held = "fd00::1 127.0.0.2";
	in_port_t port;
	int server = listener(&port);
	assert_false(proc_has_newcomers(&self, held, 60000));
	int fd = attempt("127.0.0.2", port);
	assert_int_equal(poll(&(struct pollfd){.fd = server, .events = POLLIN}, 1, RETRIED_MS), 1);
	assert_true(proc_has_newcomers(&self, held, 60000));
	int accepted = accept(server, nullptr, nullptr);
	assert_true(proc_has_newcomers(&self, held, 60000));
	say(fd, accepted, 3);
	assert_true(proc_has_newcomers(&self, held, 60000));
	assert_false(proc_has_newcomers(&self, "127.0.0.3 ::1", 60000));
	clock_pause_ms(SOON_MS);
	assert_false(proc_has_newcomers(&self, held, SOON_MS / 2));
	say(fd, accepted, 20);
	assert_false(proc_has_newcomers(&self, held, 60000));
	close(accepted);
	close(fd);
	close(server);
}

TEST(a_knock_is_answered_whether_or_not_somebody_listens_unless_it_is_dropped)
{
	in_port_t port;
	struct error err;
	int server = listener(&port);
	_cleanup_free_ char *number = str_printf("%u", ntohs(port));
	assert_int_equal(knock("127.0.0.1", number, clock_now_ms() + RETRIED_MS, &err), 0);
	hold("127.0.0.1", 60000);
	assert_int_equal(knock("127.0.0.1", number, clock_now_ms() + SOON_MS, &err), -1);
	close(server);
	assert_int_equal(knock("127.0.0.1", number, clock_now_ms() + RETRIED_MS, &err), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_who_connects_to_these_addresses_waits),
	    cmocka_unit_test(who_is_connected_stays_so),
	    cmocka_unit_test(it_ends_by_itself_and_when_it_is_told_to),
	    cmocka_unit_test(as_many_sockets_are_counted_as_there_are),
	    cmocka_unit_test(a_client_is_new_until_it_has_said_much_or_nothing_for_long),
	    cmocka_unit_test(a_knock_is_answered_whether_or_not_somebody_listens_unless_it_is_dropped),
	};
	assert_int_equal(proc_of_pid(getpid(), &self, nullptr), 0);
	return cmocka_run_group_tests(tests, nullptr, nullptr);
}
