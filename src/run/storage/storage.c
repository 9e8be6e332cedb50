#include "run/storage/storage.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/str.h"
#include "core/config/config.h"
#include "io/clock.h"
#include "io/files_zstd.h"
#include "run/storage/rclone.h"
#include "run/storage/remote_cache.h"

#define DRAFT_SUFFIX ".unfinished"
#define DELETION_BYTES 5000 /* a deletion may take as long as the transfer of so many */

/* --- Reading --- */

static int names_list(const char *dir, bool hidden, struct names *names, struct error *err)
{
	if (!path_is_remote(dir))
		return hidden ? dir_list_hidden(dir, names, err) : dir_list(dir, names, err);
	const struct remote_listing *listing = remote_list(dir, err);
	for (size_t i = 0; listing && i < listing->count; i++)
		if ((*listing->entries[i].name == '.') == hidden)
			names_add(names, str_dup(listing->entries[i].name));
	return listing ? 0 : -1;
}

int storage_list(const char *dir, struct names *names, struct error *err)
{
	return names_list(dir, false, names, err);
}

int storage_list_again(const char *dir, struct names *names, struct error *err)
{
	_cleanup_free_ char *inside = str_printf("%s/", dir);
	remote_forget(inside);
	return storage_list(dir, names, err);
}

enum presence storage_find(const char *path, uint64_t *ret_bytes)
{
	if (path_is_remote(path))
		return remote_find(path, ret_bytes);
	return file_size(path, ret_bytes) ? PRESENCE_YES : path_exists(path) == PRESENCE_NO ? PRESENCE_NO : PRESENCE_UNKNOWN;
}

int storage_map(const char *path, enum storage_part part, struct file_map *ret, struct error *err)
{
	return path_is_remote(path) ? remote_map(path, part, ret, err) : file_map(path, ret, err);
}

int storage_read(const char *path, size_t max, char **ret, struct error *err)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	uint64_t bytes = 0;
	if (!path_is_remote(path))
		return file_read(path, max, ret, err);
	*ret = nullptr;
	if (remote_find(path, &bytes) != PRESENCE_YES)
		return storage_check(err);
	if (bytes > max)
		return error_set(err, OCF_ERR_GENERIC, "%s is larger than %zu bytes", path, max);
	if (remote_map(path, STORAGE_WHOLE, &map, err))
		return -1;
	*ret = str_ndup(map.size ? (const char *)map.bytes : "", map.size);
	return 0;
}

/* --- Writing --- */

int storage_write_check(const char *dir, struct error *err)
{
	if (path_is_remote(dir) || access(dir, W_OK) == 0)
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "%s cannot be written to: %s", dir, strerror(errno));
}

int storage_directory_make(const char *dir, struct error *err)
{
	if (path_is_remote(dir) || mkdir(dir, 0700) == 0 || errno == EEXIST)
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "cannot make %s: %s", dir, strerror(errno));
}

static char *draft_path(const char *dir)
{
	return str_printf("%s/.%d-%llx" DRAFT_SUFFIX, dir, (int)getpid(), (unsigned long long)clock_now_ms());
}

/* Reports errno as a failure to write to `dir`, deletes the draft, and returns -1. */
static int draft_fail(const char *dir, const char *draft, struct error *err)
{
	error_set(err, OCF_ERR_GENERIC, "cannot write to %s: %s", dir, strerror(errno));
	(void)file_remove(draft, nullptr);
	return -1;
}

/* Saves the parts under a hidden, unique name, and returns the path. The file's owner is not changed, because NFS with root_squash
 * refuses that. */
char *draft_write(const char *dir, const struct file_map *parts, size_t count, struct error *err)
{
	_cleanup_free_ char *draft = draft_path(dir);
	if (file_save(draft, parts, count, nullptr) == 0)
		return str_dup(draft);
	draft_fail(dir, draft, err);
	return nullptr;
}

/* Tells whether a remote is an object store, where an upload appears whole or not at all. Elsewhere, as on SFTP, a rename does that. */
static bool uploads_are_atomic(const char *path)
{
	static char *remote, *features;
	_cleanup_free_ char *name = str_ndup(path, strcspn(path, ":") + 1);
	if (!features || !str_equal(remote, name)) {
		str_set(&remote, name);
		str_set(&features, nullptr);
		(void)rclone_ask((struct rclone){.words = {"backend", "features", name}}, "", &features, nullptr);
	}
	return features && strstr(features, "\"BucketBased\": true");
}

/* Uploads the parts from a complete temporary file. From a pipe, rclone would take this process's death for the end of the data. */
static int upload(const char *path, const struct file_map *parts, size_t count, struct error *err)
{
	struct rclone call = {.words = {"rcat", path, "--streaming-upload-cutoff=8M"}, .lean = true};
	for (size_t i = 0; i < count; i++)
		call.bytes += parts[i].size;
	FILE *file = (call.input = file_unnamed(call.bytes, err)) < 0 ? nullptr : fdopen(call.input, "w");
	if (!file)
		return -1;
	for (size_t i = 0; i < count; i++)
		fwrite(parts[i].bytes, 1, parts[i].size, file);
	int rc = fflush(file) || ferror(file) || lseek(call.input, 0, SEEK_SET)
		     ? error_set(err, OCF_ERR_GENERIC, "no room for a temporary copy of %s", path)
		     : rclone_run(&call, err);
	fclose(file);
	remote_forget(path);
	return rc ? -1 : 0;
}

int storage_put(const char *dir, const char *name, const struct file_map *parts, size_t count, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name),
			    *draft = path_is_remote(dir) ? draft_path(dir) : draft_write(dir, parts, count, err);
	if (!draft)
		return -1;
	if (!path_is_remote(dir))
		return file_claim(draft, path) ? 0 : draft_fail(dir, draft, err);
	if (uploads_are_atomic(dir))
		return upload(path, parts, count, err);
	return upload(draft, parts, count, err) ? -1 : storage_rename(draft, path, err);
}

int storage_rename(const char *from, const char *to, struct error *err)
{
	struct rclone call = {.words = {"moveto", from, to, "--ignore-times"}};
	if (!path_is_remote(from))
		return file_claim(from, to) ? 0
					    : error_set(err, OCF_ERR_GENERIC, "%s cannot be renamed to %s: %s", from, to, strerror(errno));
	/* On an object store, rclone takes a missing file for an empty directory, and succeeds. */
	remote_forget(from);
	if (remote_find(from, &call.bytes) != PRESENCE_YES)
		return storage_check(err) ? -1 : error_set(err, OCF_ERR_GENERIC, "%s has disappeared", from);
	remote_forget(from);
	remote_forget(to);
	return rclone_run(&call, err) ? -1 : 0;
}

static int local_copy(const char *from, const char *dir, const char *to, struct error *err)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	if (link(from, to) && (file_map(from, &map, err) || storage_put(dir, basename(to), &map, 1, err)))
		return -1;
	return dir_sync_all(dir, err);
}

static int remote_copy(const char *from, const char *dir, const char *to, uint64_t bytes, struct error *err)
{
	_cleanup_free_ char *draft = uploads_are_atomic(dir) ? nullptr : draft_path(dir);
	int rc = rclone_run(&(struct rclone){.words = {"copyto", from, draft ? draft : to, "--ignore-times"}, .bytes = bytes}, err);
	remote_forget(to);
	if (rc)
		return -1;
	return draft ? storage_rename(draft, to, err) : 0;
}

int storage_copy(const char *from, const char *dir, struct error *err)
{
	_cleanup_free_ char *to = str_printf("%s/%s", dir, basename(from));
	uint64_t bytes = 0, copied = 0;
	if (storage_find(from, &bytes) != PRESENCE_YES)
		return storage_check(err) ? -1 : error_set(err, OCF_ERR_GENERIC, "%s has disappeared", from);
	if (path_is_remote(dir) ? remote_copy(from, dir, to, bytes, err) : local_copy(from, dir, to, err))
		return -1;
	if (storage_find(to, &copied) == PRESENCE_YES && copied == bytes)
		return 0;
	return storage_check(err) ? -1 : error_set(err, OCF_ERR_GENERIC, "the copy %s is missing, or has another size than %s", to, from);
}

/* --- Deleting --- */

int storage_remove_all(const char *dir, struct names *names, struct error *err)
{
	_cleanup_strbuf_ struct strbuf remote = {0};
	int rc = 0;
	for (size_t i = 0; i < names->count && rc == 0; i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", dir, names->items[i]);
		if (!path_is_remote(dir))
			rc = file_remove(path, err);
		else if (remote_find(path, &(uint64_t){0}) != PRESENCE_NO)
			strbuf_addf(&remote, "%s\n", names->items[i]);
	}
	const struct rclone call = {.words = {"delete", dir, "--files-from-raw=-", "--max-depth=2"}, .bytes = names->count * DELETION_BYTES};
	for (size_t i = 0; remote.text && i < names->count; i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", dir, names->items[i]);
		remote_forget(path);
	}
	names_clear(names);
	if (!remote.text)
		return rc;
	return rclone_ask(call, remote.text, nullptr, err) < 0 ? -1 : 0;
}

int storage_remove(const char *dir, const char *name, struct error *err)
{
	struct names one = {0};
	names_add(&one, str_dup(name));
	return storage_remove_all(dir, &one, err);
}

int drafts_remove(const char *dir, const char *kept, struct error *err)
{
	_cleanup_(names_clear) struct names names = {0}, drafts = {0};
	if (names_list(dir, true, &names, err))
		return -1;
	for (size_t i = 0; i < names.count; i++) {
		const char *writer = names.items[i] + 1;
		if (str_equal(writer + strspn(writer, "0123456789abcdef-"), DRAFT_SUFFIX) &&
		    !(kept && str_equal(basename(kept), names.items[i])))
			names_add(&drafts, str_dup(names.items[i]));
	}
	return storage_remove_all(dir, &drafts, err);
}

void storage_directories_retire(const char *dir, const struct names *paths)
{
	_cleanup_strbuf_ struct strbuf rules = {0};
	for (size_t i = 0; i < paths->count; i++)
		if (path_is_remote(dir))
			strbuf_addf(&rules, "/%s/**\n", basename(paths->items[i]));
		else
			(void)rmdir(paths->items[i]);
	if (!rules.text)
		return;
	remote_forget(paths->items[0]);
	(void)rclone_ask((struct rclone){.words = {"rmdirs", dir, "--leave-root", "--include-from=-"}}, rules.text, nullptr, nullptr);
}
