#include "proc_unit.h"

#include <errno.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"

enum {
	SCOPE_MS = 5000,
	LOOK_MS = 5,
};

bool unit_systemd_runs(void)
{
	return path_exists("/run/systemd/system") == PRESENCE_YES;
}

static bool is_in(const char *unit, const char *pid)
{
	_cleanup_free_ char *path = str_printf("/proc/%s/cgroup", pid), *groups = nullptr;

	return file_read(path, 1 << 16, &groups, nullptr) == 0 && groups && strstr(groups, unit);
}

/* A shutdown stops units in the reverse order: Pacemaker demotes and stops the server before systemd would signal it, and before its disks go. */
int unit_scope_make(const char *name, pid_t pid, struct error *err)
{
	_cleanup_free_ char *number = str_printf("%ld", (long)pid), *unit = str_printf("%s-%s.scope", name, number), *said = nullptr;
	/* clang-format off */
	const char *const argv[] = {
	    "/usr/bin/busctl", "call", "org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager",
	    "StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "fail", "7",
	    "Description", "s", "database server of Pacemaker",
	    "PIDs", "au", "1", number,
	    "Before", "as", "1", "pacemaker.service",
	    "After", "as", "3", "basic.target", "network.target", "resource-agents-deps.target",
	    "TasksMax", "t", "18446744073709551615",
	    "TimeoutStopUSec", "t", "900000000",
	    "CollectMode", "s", "inactive-or-failed",
	    "0", nullptr};
	/* clang-format on */
	uint64_t deadline_ms = clock_now_ms() + SCOPE_MS;
	int status = 0;

	if (proc_help(&(struct proc_helper){.argv = (char *const *)argv, .input = -1}, deadline_ms, &status, nullptr, &said, err))
		return -1;
	if (status)
		return error_set(err, OCF_ERR_GENERIC, "systemd refuses %s: %s", unit, said);
	for (; !is_in(unit, number); clock_pause_ms(LOOK_MS))
		if (clock_left_ms(deadline_ms) == 0)
			return error_set(err, OCF_ERR_GENERIC, "systemd has not started %s in time", unit);
	return 0;
}

static bool make_read_only(const char *dir)
{
	return mount(dir, dir, nullptr, MS_BIND | MS_REC, nullptr) == 0 &&
	       mount(nullptr, dir, nullptr, MS_BIND | MS_REMOUNT | MS_RDONLY, nullptr) == 0;
}

/* As a slave of systemd's mounts the server sees disks come and go, and nobody else sees these. */
bool unit_protect(const char *const *read_only, const char *const *hidden)
{
	bool whole = true;

	if (unshare(CLONE_NEWNS) < 0 || mount(nullptr, "/", nullptr, MS_SLAVE | MS_REC, nullptr) < 0)
		return false;
	for (; *read_only; read_only++)
		whole = (make_read_only(*read_only) || errno == ENOENT) && whole;
	for (; *hidden; hidden++)
		whole = (mount("hidden", *hidden, "tmpfs", MS_RDONLY, "mode=000") == 0 || errno == ENOENT) && whole;
	return whole;
}

void unit_allow_memory_locks(void)
{
	struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {
	    {.permitted = 1u << CAP_IPC_LOCK, .inheritable = 1u << CAP_IPC_LOCK}};

	if (syscall(SYS_capset, &head, sets) == 0)
		prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_IPC_LOCK, 0, 0);
}
