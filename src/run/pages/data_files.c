#include "run/pages/data_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <string.h>

#include "base/str.h"
#include "io/files_links.h"

static bool matches(const char *name, const char *const *patterns)
{
	for (; *patterns; patterns++)
		if (fnmatch(*patterns, name, 0) == 0)
			return true;
	return false;
}

bool system_files_have(const char *system_files, const char *name)
{
	_cleanup_free_ char *all = str_printf("/%s/", system_files ? system_files : SYSTEM_FILES_USUAL), *one = str_printf("/%s/", name);
	return strstr(all, one);
}

/* A file .isl names a tablespace that is elsewhere. */
static bool is_tablespace(const struct data_files *walk, const char *name)
{
	static const char *const patterns[] = {"*.ibd", "*.isl", "*.ibu", "undo[0-9][0-9][0-9]", "undo_[0-9][0-9][0-9]", nullptr};
	return matches(name, patterns) || system_files_have(walk->system_files, name);
}

/* What begins with a dot is Systole's. What begins with # is the server's work in progress, such as the new table of an ALTER. */
static bool is_wanted(const struct data_files *walk, const struct dirent *entry, bool is_top)
{
	if (entry->d_name[0] == '.' || entry->d_name[0] == '#' || str_equal(entry->d_name, "lost+found"))
		return false;
	return is_tablespace(walk, entry->d_name) || (is_top && entry->d_type != DT_REG);
}

static void batch_empty(struct data_batch *batch)
{
	while (batch->count)
		free(batch->names[--batch->count]);
	batch->used = 0;
}

/* Puts a name in its place. If the batch is full, its last name gives way. */
static void batch_insert(struct data_batch *batch, const char *name)
{
	size_t low = 0, high = batch->count;
	while (low < high) {
		size_t middle = (low + high) / 2;
		if (strcmp(batch->names[middle], name) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	if (low == DATA_BATCH_NAMES)
		return;
	if (batch->count == DATA_BATCH_NAMES)
		free(batch->names[--batch->count]);
	memmove(batch->names + low + 1, batch->names + low, (batch->count++ - low) * sizeof(*batch->names));
	batch->names[low] = str_dup(name);
}

/* Reads the entries that follow batch->last. Returns false if that is a directory, and cannot be read. */
static bool batch_fill(const struct data_files *walk, struct data_batch *batch, const char *path, bool is_top)
{
	batch_empty(batch);
	int resolved = directory_resolve(AT_FDCWD, path);
	if (resolved < 0)
		return !is_top && (errno == ENOENT || errno == ENOTDIR);
	int fd = openat(resolved, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	close(resolved);
	DIR *directory = fd < 0 ? nullptr : fdopendir(fd);
	if (!directory) {
		close(fd);
		return false;
	}
	for (const struct dirent *entry = readdir(directory); entry; entry = readdir(directory))
		if (strcmp(entry->d_name, batch->last) > 0 && is_wanted(walk, entry, is_top))
			batch_insert(batch, entry->d_name);
	closedir(directory);
	return true;
}

enum advance {
	ADVANCE_UNREADABLE = 0,
	ADVANCE_END,
	ADVANCE_DONE,
};

/* Moves batch->last to the next entry. A batch that was not full has had all that were left. */
static enum advance batch_advance(const struct data_files *walk, struct data_batch *batch, const char *path, bool is_top)
{
	bool may_have_more = batch->count == 0 || batch->count == DATA_BATCH_NAMES;
	if (batch->used == batch->count && may_have_more && !batch_fill(walk, batch, path, is_top))
		return ADVANCE_UNREADABLE;
	if (batch->used == batch->count)
		return ADVANCE_END;
	snprintf(batch->last, sizeof(batch->last), "%s", batch->names[batch->used++]);
	return ADVANCE_DONE;
}

void data_files_begin(struct data_files *walk, const char *datadir, const char *after)
{
	const char *slash = strchr(after, '/');
	*walk = (struct data_files){.datadir = datadir, .is_in_schema = slash != nullptr};
	snprintf(walk->top.last, sizeof(walk->top.last), "%.*s", (int)strcspn(after, "/"), after);
	snprintf(walk->schema.last, sizeof(walk->schema.last), "%s", slash ? slash + 1 : "");
}

/* Returns the next file of the present schema, or NULL. */
static const char *schema_next(struct data_files *walk)
{
	_cleanup_free_ char *path = str_printf("%s/%s", walk->datadir, walk->top.last);
	enum advance advance = batch_advance(walk, &walk->schema, path, false);
	walk->is_in_schema = advance == ADVANCE_DONE;
	if (!walk->is_in_schema)
		return advance == ADVANCE_UNREADABLE ? walk->top.last : nullptr;
	snprintf(walk->file, sizeof(walk->file), "%s/%s", walk->top.last, walk->schema.last);
	return walk->file;
}

const char *data_files_next(struct data_files *walk)
{
	for (;;) {
		const char *file = walk->is_in_schema ? schema_next(walk) : nullptr;
		if (file)
			return file;
		if (batch_advance(walk, &walk->top, walk->datadir, true) != ADVANCE_DONE)
			return nullptr;
		if (is_tablespace(walk, walk->top.last))
			return walk->top.last;
		batch_empty(&walk->schema);
		*walk->schema.last = '\0';
		walk->is_in_schema = true;
	}
}

void data_files_end(struct data_files *walk)
{
	batch_empty(&walk->top);
	batch_empty(&walk->schema);
}
