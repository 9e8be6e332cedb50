#include "run/system/tmpdir.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "io/files.h"
#include "io/files_links.h"

char *tmpdir_choose(const struct config *config, const struct user_options *options)
{
	static const char *const shared[] = {"/tmp", "/var/tmp"};
	const char *named = user_options_get(options, "tmpdir");
	for (size_t i = 0; i < countof(shared); i++)
		if (str_empty(named) || path_same(named, shared[i]) == PRESENCE_YES)
			return str_printf("%s/systole-%s.tmp", shared[i], config->instance.resource);
	return nullptr;
}

/* Gives the open directory to the server's user, unless it has it. One of root's is new, or was left by an agent that was killed. */
static int owner_set(const struct config *config, int dir, const char *path, struct error *err)
{
	struct stat st;
	uid_t uid;
	gid_t gid;
	if (account_ids(config->user, config->group, &uid, &gid, err))
		return -1;
	if (fstat(dir, &st) || (st.st_uid != uid && st.st_uid != 0) || (st.st_mode & (S_IWGRP | S_IWOTH)))
		return error_set(err, OCF_ERR_PERM, "another user can write to %s: remove it", path);
	if (st.st_uid == uid)
		return 0;
	dir_label_copy(path, config->datadir);
	return fchown(dir, uid, gid) ? error_set(err, OCF_ERR_PERM, "cannot give %s to %s: %s", path, config->user, strerror(errno)) : 0;
}

int tmpdir_make(const struct config *config, const char *path, struct error *err)
{
	int dir = -1;
	if (dir_enter_made(AT_FDCWD, path, false, &dir, err))
		return -1;
	int rc = owner_set(config, dir, path, err);
	close(dir);
	return rc;
}
