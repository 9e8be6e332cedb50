#include "run/restore/workplace.h"

#include <signal.h>
#include <sys/stat.h>

#include "base/str.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/files_links.h"
#include "io/proc.h"
#include "run/backup/backup_place.h"
#include "run/provision/keyring.h"
#include "run/provision/scratch_server.h"

#define CLAIM "%s/.systole-restore"
enum {
	CLAIM_MAX = 1 << 16,
	KILL_MS = 60000,
};

/* Tells whether a directory has no entry, not even a hidden one, apart from the empty lost+found of a new file system. */
static bool is_unused(const char *dir)
{
	_cleanup_(names_clear) struct names hidden = {0};
	_cleanup_free_ char *found = str_printf("%s/lost+found", dir);
	if (dir_is_empty(dir) != PRESENCE_YES || dir_list_hidden(dir, &hidden, nullptr))
		return false;
	for (size_t i = 0; i < hidden.count; i++)
		if (!str_equal(hidden.items[i], ".") && !str_equal(hidden.items[i], ".."))
			return false;
	return path_exists(found) == PRESENCE_NO || dir_is_empty(found) == PRESENCE_YES;
}

/* Returns the text of a mark, which the caller frees. It has the directory's inode, so that it does not hold for a copy. */
static char *claim_text(const char *dir, const char *name)
{
	struct stat st;
	return str_printf("%llu\n%s", stat(dir, &st) ? 0 : (unsigned long long)st.st_ino, name);
}

enum workplace workplace_find(const char *dir, const char *name)
{
	_cleanup_free_ char *path = str_printf(CLAIM, dir), *any = claim_text(dir, ""), *own = claim_text(dir, name), *text = nullptr;
	if (path_exists(dir) == PRESENCE_NO || is_unused(dir))
		return WORKPLACE_UNUSED;
	if (file_read_secret(path, CLAIM_MAX, &text, nullptr) || !str_starts(text, any))
		return WORKPLACE_FOREIGN;
	return str_equal(text, own) ? WORKPLACE_OWN : WORKPLACE_OTHER;
}

int workplace_claim(const char *dir, const char *name, uid_t uid, gid_t gid, struct error *err)
{
	_cleanup_free_ char *path = str_printf(CLAIM, dir), *text = claim_text(dir, name), *data = str_printf("%s/" SCRATCH_DATA, dir);
	return file_write_durably(path, text, 0600, err) || dir_give(dir, uid, gid, err) ? -1 : dir_make(data, 0700, uid, gid, err);
}

int workplace_release(const char *dir, struct error *err)
{
	_cleanup_free_ char *path = str_printf(CLAIM, dir);
	return file_remove(path, err) ? -1 : file_sync(dir, err);
}

int workplace_server_kill(const char *dir, struct error *err)
{
	_cleanup_free_ char *data = str_printf("%s/" SCRATCH_DATA, dir);
	struct proc server;
	struct stat st;
	if (lstat(data, &st) || !S_ISDIR(st.st_mode))
		return error_set(err, OCF_ERR_PERM, "%s is not the directory that the restore has made", data);
	if (proc_find_server(data, &server, err))
		return -1;
	if (!server.pid)
		return 0;
	if (proc_signal(&server, SIGKILL, err))
		return -1;
	return proc_wait_dead(&server, clock_now_ms() + KILL_MS) ? 0
								 : error_set(err, OCF_ERR_GENERIC, "the server on %s does not end", data);
}

int workplace_empty(const char *dir, uid_t uid, gid_t gid, struct error *err)
{
	static const char *const names[] = {SCRATCH_CHECKPOINT, SCRATCH_DATA, KEYRING_COPY};
	_cleanup_free_ char *data = str_printf("%s/" SCRATCH_DATA, dir);
	for (size_t i = 0; i < countof(names); i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", dir, names[i]);
		if (path_exists(path) != PRESENCE_NO && tree_remove(dir, names[i], err))
			return -1;
	}
	return dir_make(data, 0700, uid, gid, err);
}

uint64_t workplace_bytes(const char *dir)
{
	_cleanup_free_ char *data = str_printf("%s/" SCRATCH_DATA, dir);
	return tree_bytes(data);
}
