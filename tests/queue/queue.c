/* queue: tries the packet queue of io/net_queue.h on the loopback interface of an empty network. Needs root.
 * It prints "all checks have run", or the first thing that has failed. */
#include <arpa/inet.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/fsuid.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "io/kernel_account.h"
#include "io/net_queue.h"

enum {
	SERVER_USER = 4711,
	OTHER_USER = 4712,
	SOURCE_PORT = 3306,
	OTHER_PORT = 3307,
	SILENCE_MS = 150,
	ARRIVAL_MS = 10000,
};
#define TABLE "systole.test"

static struct error err;
static struct net_queue queue;

static void expect(bool holds, const char *what)
{
	if (holds)
		return;
	printf("FAILED: %s. %s\n", what, err.sentence);
	exit(1);
}

static bool is_readable(int fd, int within_ms)
{
	return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, within_ms) == 1;
}

static int socket_of(uid_t user, int family, int type, int protocol)
{
	setfsuid(user);
	int fd = socket(family, type, protocol);
	setfsuid(0);
	return fd;
}

static int listener_open(uint16_t port)
{
	const struct sockaddr_in6 any = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
	int fd = socket(AF_INET6, SOCK_STREAM, 0);
	expect(bind(fd, (const struct sockaddr *)&any, sizeof(any)) == 0 && listen(fd, 8) == 0, "a listener");
	return fd;
}

static int connect_begin(uid_t user, const char *address, uint16_t port)
{
	struct sockaddr_in6 to = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
	inet_pton(AF_INET6, address, &to.sin6_addr);
	int fd = socket_of(user, AF_INET6, SOCK_STREAM | SOCK_NONBLOCK, 0);
	(void)connect(fd, (const struct sockaddr *)&to, sizeof(to));
	return fd;
}

/* Expects that nothing arrives at `fd` before the queue is released, and that it does afterwards. */
static void expect_held(int fd, bool is_syn, const char *what)
{
	expect(!is_readable(fd, SILENCE_MS), what);
	expect(is_readable(queue.fd, ARRIVAL_MS) && net_queue_take(&queue, &err) == 0 && queue.has_packets, "the queue has the packet");
	expect(queue.has_syn == is_syn, "a SYN is told from data");
	expect(net_queue_release(&queue, &err) == 0 && is_readable(fd, ARRIVAL_MS), "a released packet arrives");
}

/* Returns the source's end of a replica's connection, whose own end is in *ret_replica. */
static int replica_check(int listener, const char *address, int *ret_replica)
{
	char byte;
	int replica = *ret_replica = connect_begin(SERVER_USER, address, SOURCE_PORT);
	expect_held(listener, true, "a SYN is held");
	int source = accept(listener, nullptr, nullptr);
	expect(write(source, "t", 1) == 1 && is_readable(replica, ARRIVAL_MS) && read(replica, &byte, 1) == 1, "the source's data arrives");
	expect(!is_readable(queue.fd, SILENCE_MS), "a segment without data is not queued");
	expect(write(replica, "a", 1) == 1, "a write");
	expect_held(source, false, "one byte of data is held");
	expect(read(source, &byte, 1) == 1, "a read");
	return source;
}

static void expect_passes(int listener, uid_t user, uint16_t port, const char *what)
{
	int client = connect_begin(user, "::1", port);
	expect(is_readable(listener, ARRIVAL_MS), what);
	int server = accept(listener, nullptr, nullptr);
	expect(write(client, "a", 1) == 1 && is_readable(server, ARRIVAL_MS), what);
}

int main(void)
{
	struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};
	struct queue_rules rules = {.table = TABLE, .user = SERVER_USER, .port = SOURCE_PORT, .queue = SOURCE_PORT};
	expect(ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCSIFFLAGS, &loopback) == 0, "a network");
	int listener = listener_open(SOURCE_PORT), other_listener = listener_open(OTHER_PORT), replica;
	int owner = socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER), stranger = socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
	expect(net_queue_open(rules.queue, &queue, &err) == 0, "the queue is opened");
	expect(net_queue_open(rules.queue, &(struct net_queue){0}, &err) && err.code == OCF_ERR_PERM, "a queue has one listener");
	expect(net_queue_rules_set(owner, &rules, &err) == 0, "the rules are set");
	expect(net_queue_rules_set(owner, &rules, &err) == 0, "the rules are replaced");
	expect(net_queue_rules_remove(stranger, TABLE, &err) != 0, "only the owner removes the rules");

	(void)replica_check(listener, "::ffff:127.0.0.1", &replica);
	(void)replica_check(listener, "::1", &replica);
	expect_passes(listener, OTHER_USER, SOURCE_PORT, "another user is not held");
	expect_passes(other_listener, SERVER_USER, OTHER_PORT, "another port is not held");

	setfsgid(NOBODY_ID);
	expect_passes(listener, SERVER_USER, SOURCE_PORT, "a guest of the user is not held");
	rules.group = NOBODY_ID;
	expect(net_queue_rules_set(owner, &rules, &err) == 0, "the rules are set for a server of the guests' group");
	int source = replica_check(listener, "::1", &replica);

	close(queue.fd);
	expect(write(replica, "a", 1) == 1 && !is_readable(source, 4 * SILENCE_MS), "without a listener nothing passes");
	expect(net_queue_rules_remove(owner, TABLE, &err) == 0 && is_readable(source, ARRIVAL_MS), "without the rules it does");
	puts("all checks have run");
	return 0;
}
