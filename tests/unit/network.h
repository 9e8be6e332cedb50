/* network.h - a network without anybody else in it, for tests of what connects to a port. */
#ifndef SYSTOLE_TESTS_NETWORK_H
#define SYSTOLE_TESTS_NETWORK_H

#include <fcntl.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* Without root as the root of a namespace of one's own, where the kernel lets it. */
static inline int network_alone(void)
{
	struct ifreq loopback = {.ifr_name = "lo", .ifr_flags = IFF_UP};
	uid_t uid = geteuid();
	gid_t gid = getegid();

	if (unshare(CLONE_NEWNET)) {
		int map = unshare(CLONE_NEWUSER | CLONE_NEWNET) ? -1 : open("/proc/self/uid_map", O_WRONLY);
		if (map < 0 || dprintf(map, "0 %u 1", uid) < 0 || close(map))
			return -1;
		/* Root's files get the group 0. */
		int groups = open("/proc/self/setgroups", O_WRONLY);
		if (groups < 0 || dprintf(groups, "deny") < 0 || close(groups))
			return -1;
		map = open("/proc/self/gid_map", O_WRONLY);
		if (map < 0 || dprintf(map, "0 %u 1", gid) < 0 || close(map))
			return -1;
	}
	int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	int rc = ioctl(fd, SIOCSIFFLAGS, &loopback);
	close(fd);
	return rc;
}

#endif
