#include "run/system/corosync.h"

#include <glob.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/totem.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"

#define ANSWER_MS 1000

struct totem corosync_totem(void)
{
	char *const argv[] = {(char *)"/usr/sbin/corosync-cmapctl", (char *)"runtime.config.totem", NULL};
	const struct proc_helper helper = {.argv = argv, .input = -1};
	_cleanup_free_ char *said = NULL, *file = NULL;
	struct totem totem;
	struct error ignored;
	if (proc_help(&helper, clock_now_ms() + ANSWER_MS, NULL, &said, NULL, &ignored) == 0 && totem_of_cmap(said, &totem))
		return totem;
	(void)file_read(COROSYNC_CONF, 1 << 20, &file, &ignored);
	return totem_of_file(file);
}

/* It stores the number of each membership. Neither the CIB nor the fencer has a time for a fencing that is under way. */
int64_t corosync_changed_at(void)
{
	glob_t found = {0};
	uint64_t newest_ms = UINT64_MAX, age_ms;
	(void)glob("/var/lib/corosync/ringid_*", 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++)
		if (file_age_ms(found.gl_pathv[i], &age_ms) && age_ms < newest_ms)
			newest_ms = age_ms;
	globfree(&found);
	return newest_ms / 1000 < clock_wall_s() ? (int64_t)(clock_wall_s() - newest_ms / 1000) : 0;
}

static bool systemctl(const char *verb)
{
	char *const argv[] = {(char *)"/usr/bin/env", (char *)"systemctl", (char *)"--no-block", (char *)verb, (char *)"corosync", NULL};
	struct error ignored;
	int status = 0;
	return proc_help(&(struct proc_helper){.argv = argv, .input = -1}, clock_now_ms() + ANSWER_MS, &status, NULL, NULL, &ignored) == 0 &&
	       status == 0;
}

bool corosync_revive(void)
{
	return systemctl("is-failed") && systemctl("start");
}
