/* remote_cache.h - reads an rclone remote for storage.c. A run of rclone takes a tenth of a second, so listings are remembered, and
 * files that are read in order are fetched ahead. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "io/files.h"
#include "run/storage/storage.h"

struct remote_listing {
	char *dir;
	struct remote_entry {
		char *name;
		uint64_t bytes;
	} * entries; /* sorted */
	size_t count;
};

/* Returns a directory's listing, which lasts until the next call of this header; NULL on error. */
const struct remote_listing *remote_list(const char *dir, struct error *err);
enum presence remote_find(const char *path, uint64_t *ret_bytes);
[[nodiscard]] int remote_map(const char *path, enum storage_part part, struct file_map *ret, struct error *err);
/* Forgets the listing of the directory that has this path, and all fetched files. */
void remote_forget(const char *path);
