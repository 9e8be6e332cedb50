/* What the guard and a drill need of the machine: the cluster's own daemons, and ip(8). */
#include <arpa/inet.h>
#include <dirent.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "base/parse.h"
#include "base/str.h"
#include "io/clock.h"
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
