/* What the guard and a drill need of the machine: the cluster's own daemons, and ip(8). */
#include <arpa/inet.h>
#include <dirent.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/parse.h"
#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"

enum {
	NAME_KEPT = 15, /* bytes of a program's name, by the kernel */
	IP_MS = 2000,
};

/* Anybody can give a process any name. */
static bool is_daemon(const char *pid, const char *name, uid_t uid)
{
	_cleanup_free_ char *path = str_printf("/proc/%s/status", pid), *space = str_printf("/proc/%s/ns/pid", pid),
			    *head = str_printf("Name:\t%.*s\n", NAME_KEPT, name), *owner = str_printf("\nUid:\t%u\t", (unsigned int)uid);
	char text[512] = "";
	struct stat its, ours;
	FILE *file = fopen(path, "re");
	if (!file)
		return false;
	text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
	fclose(file);
	return str_starts(text, head) && (strstr(text, owner) || strstr(text, "\nUid:\t0\t")) && stat(space, &its) == 0 &&
	       stat("/proc/self/ns/pid", &ours) == 0 && its.st_ino == ours.st_ino;
}

struct proc proc_find_daemon(const char *name, const char *user)
{
	const struct passwd *account = getpwnam(user);
	uid_t uid = account ? account->pw_uid : 0;
	struct proc found = {0}, one;
	DIR *list = opendir("/proc");
	uint64_t pid;
	for (const struct dirent *entry; list && (entry = readdir(list));)
		if (parse_u64(entry->d_name, 2, INT32_MAX, &pid) && is_daemon(entry->d_name, name, uid) &&
		    proc_of_pid((pid_t)pid, &one, NULL) == 0 && (!found.pid || one.start_time < found.start_time))
			found = one;
	if (list)
		closedir(list);
	return found;
}

/* One on the loopback interface answers nobody: LVS keeps it there. */
static bool has_address(const struct ifaddrs *one, const char *address)
{
	unsigned char bytes[sizeof(struct in6_addr)];
	const void *its = one->ifa_addr;
	if (!its || one->ifa_flags & IFF_LOOPBACK || inet_pton(one->ifa_addr->sa_family, address, bytes) != 1)
		return false;
	if (one->ifa_addr->sa_family == AF_INET)
		return memcmp(bytes, &((const struct sockaddr_in *)its)->sin_addr, sizeof(struct in_addr)) == 0;
	return memcmp(bytes, &((const struct sockaddr_in6 *)its)->sin6_addr, sizeof(bytes)) == 0;
}

static void address_drop(const char *label, char *address)
{
	_cleanup_free_ char *link = str_ndup(label, strcspn(label, ":"));
	char *const argv[] = {
	    (char *)"/usr/bin/env", (char *)"ip", (char *)"address", (char *)"flush", (char *)"dev", link, (char *)"to", address, NULL};
	struct error ignored;
	(void)proc_help(&(struct proc_helper){.argv = argv, .input = -1}, clock_now_ms() + IP_MS, NULL, NULL, NULL, &ignored);
}

unsigned int proc_drop_addresses(const char *addresses)
{
	struct ifaddrs *all = NULL;
	unsigned int count = 0;
	if (str_empty(addresses) || getifaddrs(&all))
		return 0;
	for (const char *at = addresses; *at; at += strspn(at, " ")) {
		_cleanup_free_ char *address = str_ndup(at, strcspn(at, " "));
		for (const struct ifaddrs *one = all; one; one = one->ifa_next)
			if (has_address(one, address)) {
				address_drop(one->ifa_name, address);
				count++;
			}
		at += strlen(address);
	}
	freeifaddrs(all);
	return count;
}

static const unsigned char *bytes_of(const void *address, int family)
{
	return family == AF_INET ? (const unsigned char *)&((const struct sockaddr_in *)address)->sin_addr
				 : ((const struct sockaddr_in6 *)address)->sin6_addr.s6_addr;
}

static bool is_in_subnet(const struct ifaddrs *one, const char *address)
{
	unsigned char bytes[sizeof(struct in6_addr)], differing = 0;
	int family = one->ifa_addr && one->ifa_netmask ? one->ifa_addr->sa_family : AF_UNSPEC;
	if (one->ifa_flags & IFF_LOOPBACK || inet_pton(family, address, bytes) != 1)
		return false;
	for (size_t i = 0; i < (family == AF_INET ? sizeof(struct in_addr) : sizeof(bytes)); i++)
		differing |= (bytes[i] ^ bytes_of(one->ifa_addr, family)[i]) & bytes_of(one->ifa_netmask, family)[i];
	return !differing;
}

/* Tells whether a route without a gateway may lead to an address. Connecting a UDP socket sends nothing. Only IPv4 can say no. */
static bool may_be_routed(const char *address)
{
	struct sockaddr_in to = {.sin_family = AF_INET};
	int fd = inet_pton(AF_INET, address, &to.sin_addr) == 1 ? socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) : -1;
	if (fd < 0)
		return true;
	bool routed =
	    setsockopt(fd, SOL_SOCKET, SO_DONTROUTE, &(int){1}, sizeof(int)) || connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0;
	close(fd);
	return routed;
}

int proc_find_interface(const char *address, const char *nic, struct interface *ret)
{
	struct ifaddrs *all = NULL;
	struct interface found = {0};
	if (getifaddrs(&all))
		return -1;
	for (const struct ifaddrs *one = all; one && !found.holds; one = one->ifa_next) {
		found.holds = has_address(one, address);
		if (!found.holds && (found.carrier || !(*nic ? str_equal(one->ifa_name, nic) : is_in_subnet(one, address))))
			continue;
		snprintf(found.name, sizeof(found.name), "%.*s", (int)strcspn(one->ifa_name, ":"), one->ifa_name);
		found.up = one->ifa_flags & IFF_UP;
		found.carrier = one->ifa_flags & IFF_RUNNING;
	}
	freeifaddrs(all);
	found.routed = !*found.name && !*nic && may_be_routed(address);
	*ret = found;
	return 0;
}

uint64_t proc_descriptors_left(const struct proc *proc)
{
	static const char row[] = "Max open files";
	_cleanup_free_ char *directory = str_printf("/proc/%d/fd", (int)proc->pid), *file = str_printf("/proc/%d/limits", (int)proc->pid),
			    *limits = NULL;
	_cleanup_(names_clear) struct names open = {0};
	const char *at = file_read(file, 8192, &limits, NULL) == 0 && limits ? strstr(limits, row) : NULL;
	uint64_t limit;
	if (!at || dir_list_unsorted(directory, &open, NULL))
		return UINT64_MAX;
	at += strlen(row) + strspn(at + strlen(row), " ");
	return !parse_digits(&at, &limit) ? UINT64_MAX : limit > open.count ? limit - open.count : 0;
}
