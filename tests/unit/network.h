/* network.h - a network without anybody else in it, for tests of what connects to a port. */
#pragma once

#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "privileges.h"

static bool network_is_own;

/* Moves this process into a network of its own, if the system allows that. Fails if that network cannot be made to work. */
static inline int network_alone(void)
{
	struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};

	root_pretend();
	network_is_own = unshare(CLONE_NEWNET) == 0;
	if (!network_is_own)
		return 0;
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	int rc = ioctl(fd, SIOCSIFFLAGS, &loopback);
	close(fd);
	return rc;
}

/* Skips the test unless network_alone() has got a network, so that it never uses a port of the machine. */
static inline void needs_own_network(void)
{
	if (!network_is_own)
		skip();
}
