/* privileges.h - what a test does about root. Systole runs as root, and `make check` need not.
 *
 * Much code only wants to be user 0: it gives its files to root, or starts a program as root. For such code main() calls root_pretend(),
 * and an ordinary user becomes the root of a user namespace. A test that cannot have what it needs is skipped by name, with a needs_
 * function. tests/run is root, and counts a skipped test as failed. */
#pragma once

#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "unit.h"

static bool root_is_pretended;

static inline bool own_setting_write(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	bool written = write(fd, text, strlen(text)) == (ssize_t)strlen(text);
	return close(fd) == 0 && written;
}

/* Enters a new user namespace, in which this process's user and group have the number 0. */
static inline bool user_namespace_enter(void)
{
	char user[32], group[32];
	snprintf(user, sizeof(user), "0 %u 1", (unsigned int)geteuid());
	snprintf(group, sizeof(group), "0 %u 1", (unsigned int)getegid());
	if (unshare(CLONE_NEWUSER))
		return false;
	return own_setting_write("/proc/self/uid_map", user) && own_setting_write("/proc/self/setgroups", "deny") &&
	       own_setting_write("/proc/self/gid_map", group);
}

/* Makes an ordinary user the root of a user namespace, if the system allows that. Most containers do not. A child tries it first, because
 * some systems let a process enter a namespace and then refuse to give it a user there, and there is no way back. */
static inline void root_pretend(void)
{
	int status = 1;
	if (geteuid() == 0)
		return;
	pid_t trial = fork();
	if (trial == 0)
		_exit(user_namespace_enter() ? 0 : 1);
	if (trial > 0 && waitpid(trial, &status, 0) == trial && status == 0)
		root_is_pretended = user_namespace_enter();
}

/* Skips the test unless this process is user 0, be it by root_pretend(). */
static inline void needs_user_0(void)
{
	if (geteuid() != 0)
		skip();
}

/* Skips the test unless this process is the system's root, who can act for other users and load programs into the kernel. */
static inline void needs_real_root(void)
{
	if (geteuid() != 0 || root_is_pretended)
		skip();
}
