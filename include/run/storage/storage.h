/* storage.h - files in a directory or on an rclone remote, by their paths. Every call can hang as long as the storage does.
 * A remote's listings are remembered until storage_refresh(), and only one thread may use it. */
#ifndef SYSTOLE_RUN_STORAGE_STORAGE_H
#define SYSTOLE_RUN_STORAGE_STORAGE_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "io/files.h"

enum storage_part {
	STORAGE_WHOLE = 0,
	STORAGE_HEAD, /* at least the first 64 KB */
	STORAGE_TAIL, /* at least the last line of a backup */
};

/* Forgets what was read from a remote, lists two levels below `dir`, and fetches the files there with the comma-separated `names`. */
int storage_refresh(const char *dir, const char *names, struct error *err);
/* Fails if a remote has stopped answering since storage_refresh(). Its files are then unknown, not damaged or missing. */
int storage_check(struct error *err);
/* Adds a directory's entries, sorted, except those that begin with a dot. On a remote, a missing directory is empty. */
int storage_list(const char *dir, struct names *names, struct error *err);
/* Tells whether a file exists, and its size. */
enum presence storage_find(const char *path, uint64_t *ret_bytes);
/* Maps a file, or a part of it. The caller unmaps. */
int storage_map(const char *path, enum storage_part part, struct file_map *ret, struct error *err);
/* Reads a text of at most `max` bytes; *ret is NULL if the file does not exist. The caller frees. */
int storage_read(const char *path, size_t max, char **ret, struct error *err);

int storage_directory_make(const char *dir, struct error *err);
/* Writes the parts as a file, in place of any old one. No reader sees it incomplete. */
int storage_put(const char *dir, const char *name, const struct file_map *parts, size_t count, struct error *err);
int storage_rename(const char *from, const char *to, struct error *err);
/* Deletes the named files of a directory, and empties the list. A missing file is no error. Destructive. */
int storage_remove_all(const char *dir, struct names *names, struct error *err);
int storage_remove(const char *dir, const char *name, struct error *err);
/* Deletes the drafts that killed writers have left in a directory, and then the directory if it is empty. */
int storage_directory_retire(const char *dir, struct error *err);

/* Writes the parts to a draft: a synced file in the local `dir` whose name readers ignore. Returns its path, to be freed, or NULL. */
char *draft_write(const char *dir, const struct file_map *parts, size_t count, struct error *err);
/* Deletes all drafts in a directory, except the one whose path is `kept`. Destructive. */
int drafts_remove(const char *dir, const char *kept, struct error *err);

#endif
