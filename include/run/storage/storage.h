/* storage.h - files in a directory or on an rclone remote, by their paths. Every call can hang as long as the storage does.
 * A remote's listings are remembered until storage_refresh(), and only one thread may use it. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "io/files.h"

enum storage_part {
	STORAGE_WHOLE = 0,
	STORAGE_HEAD, /* at least the first 64 KB */
	STORAGE_TAIL, /* at least the last 64 KB */
	STORAGE_LONG_TAIL, /* at least the longest last line of a backup */
};

/* A callback for each second in which a remote is away, first with away_ms 0, and maybe in a reader's thread. It returns false to give up. */
typedef bool storage_waiting(void *data, const struct error *why, uint64_t away_ms);
/* Makes each read of a remote wait while that is away; NULL ends that. A file that fails three times while the store answers is damaged. */
void storage_wait_with(storage_waiting *callback, void *data);
bool storage_waits(void);
/* Makes each listing and each small upload a single request, if `dir` is on S3. Its bucket must exist. NULL ends that. */
void storage_economize(const char *dir);

/* Forgets what was read from a remote, lists two levels below `dir`, and fetches the files there with the comma-separated `names`. */
[[nodiscard]] int storage_refresh(const char *dir, const char *names, struct error *err);
/* Fails if a remote has stopped answering since storage_refresh(). Its files are then unknown, not damaged or missing. */
[[nodiscard]] int storage_check(struct error *err);
/* Adds a directory's entries, sorted, except those that begin with a dot. On a remote, a missing directory is empty. */
[[nodiscard]] int storage_list(const char *dir, struct names *names, struct error *err);
/* Lists a directory of a remote again, whatever is remembered, as storage_list() does. */
[[nodiscard]] int storage_list_again(const char *dir, struct names *names, struct error *err);
/* Lists the directories with these paths, which are entries of `dir`, in one run of rclone. Later calls find the result, or the failure. */
void storage_list_ahead(const char *dir, const struct names *paths);
/* Fetches a part of the named files, which are sorted, in one run of rclone. It replaces what was fetched ahead of that part before. */
void storage_fetch_ahead(const char *dir, const struct names *names, enum storage_part part);
/* Tells whether a file exists, and its size. */
enum presence storage_find(const char *path, uint64_t *ret_bytes);
/* Maps a file, or a part of it. The caller unmaps. */
[[nodiscard]] int storage_map(const char *path, enum storage_part part, struct file_map *ret, struct error *err);
/* Reads a text of at most `max` bytes; *ret is NULL if the file does not exist. The caller frees. */
[[nodiscard]] int storage_read(const char *path, size_t max, char **ret, struct error *err);

/* Fails if a local directory is missing, or nothing can be written to it. A remote passes: only a write would tell. */
[[nodiscard]] int storage_write_check(const char *dir, struct error *err);
[[nodiscard]] int storage_directory_make(const char *dir, struct error *err);
/* Writes the parts as a file, in place of any old one. No reader sees it incomplete. */
[[nodiscard]] int storage_put(const char *dir, const char *name, const struct file_map *parts, size_t count, struct error *err);
[[nodiscard]] int storage_rename(const char *from, const char *to, struct error *err);
/* Gives the directory `dir` of the same store a copy of a file under its name, which must be free there. No reader sees it incomplete.
 * In a local directory it is a hard link, if the file system has those. */
[[nodiscard]] int storage_copy(const char *from, const char *dir, struct error *err);
/* Deletes the named files of a directory or of those in it, and empties the list. A missing file is no error. Destructive. */
[[nodiscard]] int storage_remove_all(const char *dir, struct names *names, struct error *err);
[[nodiscard]] int storage_remove(const char *dir, const char *name, struct error *err);
/* Removes those of the directories with these paths, which are entries of `dir`, that are empty. */
void storage_directories_retire(const char *dir, const struct names *paths);

/* Writes the parts to a draft: a synced file in the local `dir` whose name readers ignore. Returns its path, to be freed, or NULL. */
char *draft_write(const char *dir, const struct file_map *parts, size_t count, struct error *err);
/* Deletes all drafts in a directory, except the one whose path is `kept`. Destructive. */
[[nodiscard]] int drafts_remove(const char *dir, const char *kept, struct error *err);
