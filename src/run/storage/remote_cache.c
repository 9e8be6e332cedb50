#include "run/storage/remote_cache.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/backup/backup.h"
#include "core/config/config.h"
#include "io/files_zstd.h"
#include "run/storage/rclone.h"

#define DOWNLOADS SYSTOLE_RUNDIR "/.rclone" /* has a directory for each process */
enum {
	FETCHED_MAX = 256,
	AHEAD_BYTES = 32 << 20,
	HEAD_BYTES = 64 << 10,
};

static struct {
	struct remote_listing *listings;
	size_t listing_count;
	struct fetched {
		char *path;
		enum storage_part part;
		int fd;
	} fetched[FETCHED_MAX];
	size_t fetched_count;
	size_t last_read, run; /* the index of the entry that was read last, and how many neighbours were read in a row */
	struct error outage;
} cache;

static char *directory_of(const char *path)
{
	return str_ndup(path, (size_t)(strrchr(path, '/') - path));
}

int storage_check(struct error *err)
{
	return cache.outage.code ? error_set(err, cache.outage.code, "%s", cache.outage.sentence) : 0;
}

/* --- Listings --- */

static struct remote_listing *listing_known(const char *dir)
{
	for (size_t i = cache.listing_count; i-- > 0;)
		if (str_equal(cache.listings[i].dir, dir))
			return &cache.listings[i];
	return NULL;
}

static struct remote_listing *listing_make(const char *dir)
{
	if (!listing_known(dir)) {
		cache.listings = mem_grow(cache.listings, cache.listing_count + 1, sizeof(*cache.listings));
		cache.listings[cache.listing_count++] =
		    (struct remote_listing){.dir = str_dup(dir), .entries = mem_alloc(sizeof(struct remote_entry))};
	}
	return listing_known(dir);
}

static void listing_drop(struct remote_listing *listing)
{
	for (size_t i = 0; i < listing->count; i++)
		free(listing->entries[i].name);
	free(listing->entries);
	free(listing->dir);
	*listing = cache.listings[--cache.listing_count];
}

static int entry_order(const void *one, const void *other)
{
	return strcmp(((const struct remote_entry *)one)->name, ((const struct remote_entry *)other)->name);
}

/* Adds a line of `rclone lsf`, SIZE;PATH, to the listing of its directory. */
static void entry_add(const char *top, char *line)
{
	char *separator = strchr(line, ';');
	if (!separator || strstr(line, "../"))
		return;
	*separator = '\0';
	_cleanup_free_ char *path = str_printf("%s/%s", top, separator + 1), *dir = directory_of(path);
	struct remote_listing *listing = listing_make(dir);
	listing->entries = mem_grow(listing->entries, listing->count + 1, sizeof(*listing->entries));
	listing->entries[listing->count++] =
	    (struct remote_entry){str_dup(path + strlen(dir) + 1), number_or(line, 1)}; /* unknown is not empty */
}

static int listings_read(const char *dir, const char *depth, struct error *err)
{
	_cleanup_free_ char *text = NULL;
	struct error why;
	char *rest = NULL;
	if (!cache.outage.code &&
	    rclone_ask((struct rclone){.words = {"lsf", dir, "-R", depth, "--format=sp", "--dir-slash=false"}}, "", &text, &why) < 0)
		cache.outage = why;
	if (storage_check(err))
		return -1;
	size_t first = cache.listing_count;
	(void)listing_make(dir);
	for (char *line = text ? strtok_r(text, "\n", &rest) : NULL; line; line = strtok_r(NULL, "\n", &rest))
		entry_add(dir, line);
	for (size_t i = first; i < cache.listing_count; i++)
		qsort(cache.listings[i].entries, cache.listings[i].count, sizeof(struct remote_entry), entry_order);
	return 0;
}

const struct remote_listing *remote_list(const char *dir, struct error *err)
{
	return listing_known(dir) || listings_read(dir, "--max-depth=1", err) == 0 ? listing_known(dir) : NULL;
}

static const struct remote_entry *entry_find(const char *path, const struct remote_listing **ret_listing)
{
	_cleanup_free_ char *dir = directory_of(path);
	const struct remote_entry wanted = {.name = basename(path)};
	const struct remote_listing *listing = *ret_listing = remote_list(dir, NULL);
	return listing ? bsearch(&wanted, listing->entries, listing->count, sizeof(wanted), entry_order) : NULL;
}

enum presence remote_find(const char *path, uint64_t *ret_bytes)
{
	const struct remote_listing *listing;
	const struct remote_entry *entry = entry_find(path, &listing);
	if (entry)
		*ret_bytes = entry->bytes;
	return entry ? PRESENCE_YES : listing ? PRESENCE_NO : PRESENCE_UNKNOWN;
}

/* --- Files --- */

static void fetched_drop(void)
{
	while (cache.fetched_count > 0) {
		struct fetched *fetched = &cache.fetched[--cache.fetched_count];
		str_set(&fetched->path, NULL);
		close(fetched->fd);
	}
}

static void fetched_add(const char *path, enum storage_part part, int fd)
{
	if (cache.fetched_count == FETCHED_MAX)
		fetched_drop();
	cache.fetched[cache.fetched_count++] = (struct fetched){str_dup(path), part, fd};
}

static int fetched_find(const char *path, enum storage_part part)
{
	for (size_t i = 0; i < cache.fetched_count; i++)
		if ((cache.fetched[i].part == part || cache.fetched[i].part == STORAGE_WHOLE) && str_equal(cache.fetched[i].path, path))
			return cache.fetched[i].fd;
	return -1;
}

/* Deletes the downloads of this process, and of those that were killed. */
static void downloads_remove(void)
{
	_cleanup_(names_clear) struct names names = {0};
	(void)dir_list(DOWNLOADS, &names, NULL);
	for (size_t i = 0; i < names.count; i++) {
		pid_t pid = (pid_t)number_or(names.items[i], 0);
		if (pid == getpid() || (kill(pid, 0) && errno == ESRCH))
			(void)tree_remove(DOWNLOADS, names.items[i], NULL);
	}
}

/* Opens the downloaded file `local`, or all files below it, as those of the remote's `path`. */
static void downloads_open(const char *local, const char *path)
{
	_cleanup_(names_clear) struct names names = {0};
	int fd = dir_list(local, &names, NULL) ? open(local, O_RDONLY | O_NOFOLLOW | O_CLOEXEC) : -1;
	if (fd >= 0)
		fetched_add(path, STORAGE_WHOLE, fd);
	for (size_t i = 0; i < names.count; i++) {
		_cleanup_free_ char *here = str_printf("%s/%s", local, names.items[i]), *there = str_printf("%s/%s", path, names.items[i]);
		downloads_open(here, there);
	}
}

/* Fetches the files that `selection` names in one run of rclone. If that fails, each is fetched when it is read. */
static void batch_fetch(const char *dir, const char *selection, const char *input)
{
	_cleanup_free_ char *local = str_printf(DOWNLOADS "/%d", (int)getpid());
	const struct rclone call = {
	    .words = {"copy", dir, local, selection, "--max-depth=2", "--transfers=16", "--ignore-times", "--use-server-modtime"}};
	fetched_drop();
	downloads_remove();
	if (dir_make(SYSTOLE_RUNDIR, 0755, 0, 0, NULL) == 0 && dir_make(local, 0700, 0, 0, NULL) == 0 &&
	    rclone_ask(call, input, NULL, NULL) == 0)
		downloads_open(local, dir);
	downloads_remove();
}

/* Fetches the entry at `index` and those that follow it in the direction of reading: more, the longer the reader has kept to it. */
static void ahead_fetch(const struct remote_listing *listing, size_t index, bool forward, uint64_t largest)
{
	_cleanup_strbuf_ struct strbuf names = {0};
	uint64_t bytes = 0;
	for (size_t count = 0; index < listing->count && count < 16 * cache.run && count < FETCHED_MAX;
	     count++, index += forward ? 1 : SIZE_MAX) {
		const struct remote_entry *entry = &listing->entries[index];
		if (entry->bytes > largest || (bytes += entry->bytes) > AHEAD_BYTES)
			break;
		strbuf_addf(&names, "%s\n", entry->name);
	}
	if (names.text)
		batch_fetch(listing->dir, "--files-from-raw=-", names.text);
}

/* Fetches and maps one file of so many bytes. After a failure it lists the directory again, to tell an outage from a damaged file. */
static int single_fetch(const char *path, enum storage_part part, uint64_t bytes, struct file_map *ret, struct error *err)
{
	int wanted = part == STORAGE_HEAD ? HEAD_BYTES : BACKUP_END_MAX;
	_cleanup_free_ char *range =
	    part && bytes > (uint64_t)wanted ? str_printf("--%s=%d", part == STORAGE_HEAD ? "head" : "tail", wanted) : NULL;
	const struct rclone call = {
	    .words = {"cat", path, range}, .output = file_unnamed(range ? 0 : bytes, err), .bytes = range ? 0 : bytes};
	if (call.output < 0)
		return -1;
	int rc = rclone_run(&call, err) ? -1 : file_map_open(call.output, path, ret, err);
	if (rc == 0 && part)
		fetched_add(path, part, call.output);
	else
		close(call.output);
	if (rc) {
		remote_forget(path);
		(void)remote_find(path, &bytes);
	}
	return rc;
}

int remote_map(const char *path, enum storage_part part, struct file_map *ret, struct error *err)
{
	const struct remote_listing *listing;
	const struct remote_entry *entry = entry_find(path, &listing);
	if (storage_check(err))
		return -1;
	if (!entry)
		return error_set(err, OCF_ERR_GENERIC, "%s does not exist", path);
	size_t index = (size_t)(entry - listing->entries);
	bool forward = index == cache.last_read + 1;
	cache.run = forward || index + 1 == cache.last_read ? cache.run + 1 : 0;
	cache.last_read = index;
	if (fetched_find(path, part) < 0)
		ahead_fetch(listing, index, forward, part ? 4 * HEAD_BYTES : AHEAD_BYTES);
	int fd = fetched_find(path, part);
	return fd < 0 ? single_fetch(path, part, entry->bytes, ret, err) : file_map_open(fd, path, ret, err);
}

void remote_forget(const char *path)
{
	_cleanup_free_ char *dir = directory_of(path);
	struct remote_listing *listing = listing_known(dir);
	if (listing)
		listing_drop(listing);
	fetched_drop();
}

/* Fetches the files before it lists, so that the listings have all that the files speak of. */
int storage_refresh(const char *dir, const char *names, struct error *err)
{
	_cleanup_free_ char *selection = str_printf("--include={%s}", names);
	while (cache.listing_count > 0)
		listing_drop(cache.listings);
	cache.outage = (struct error){0};
	if (!path_is_remote(dir))
		return 0;
	batch_fetch(dir, selection, "");
	return listings_read(dir, "--max-depth=2", err);
}
