#include "run/archive/archive.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/archive/piece.h"
#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "io/clock.h"
#include "io/files.h"

#define HISTORY_PREFIX "history-"
#define DRAFT_SUFFIX ".unfinished"

/* Reads the key=value fields on the first line of a file. A missing or empty file gives no fields. */
static int fields_read(const char *dir, const char *name, struct fields *ret, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name), *text = NULL;
	if (file_read(path, GTID_TEXT_MAX + 256, &text, err))
		return -1;
	if (text)
		text[strcspn(text, "\r\n")] = '\0';
	return fields_parse(text ? text : "", ret) ? 0 : error_set(err, OCF_ERR_GENERIC, "%s is damaged", path);
}

bool archive_has(const char *dir, const char *name)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name);
	return path_exists(path) == PRESENCE_YES;
}

/* Reports errno as a failure to write to `dir`, deletes the draft, and returns -1. */
static int draft_fail(const char *dir, const char *draft, struct error *err)
{
	error_set(err, OCF_ERR_GENERIC, "cannot write to %s: %s", dir, strerror(errno));
	(void)file_remove(draft, NULL);
	return -1;
}

/* Saves the parts under a hidden, unique name, and returns the path. The file's owner is not changed, because NFS with root_squash
 * refuses that. */
char *draft_write(const char *dir, const struct file_map *parts, size_t count, struct error *err)
{
	_cleanup_free_ char *draft = str_printf("%s/.%d-%llx" DRAFT_SUFFIX, dir, (int)getpid(), (unsigned long long)clock_now_ms());
	if (file_save(draft, parts, count, NULL) == 0)
		return str_dup(draft);
	draft_fail(dir, draft, err);
	return NULL;
}

int drafts_remove(const char *dir, const char *kept, struct error *err)
{
	_cleanup_(names_clear) struct names names = {0};
	int rc = dir_list_hidden(dir, &names, err);
	for (size_t i = 0; i < names.count && rc == 0; i++) {
		const char *writer = names.items[i] + 1;
		_cleanup_free_ char *path = str_printf("%s/%s", dir, names.items[i]);
		if (str_equal(writer + strspn(writer, "0123456789abcdef-"), DRAFT_SUFFIX) && !str_equal(path, kept))
			rc = file_remove(path, err);
	}
	return rc;
}

int archive_put_text(const char *dir, const char *name, const char *text, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/%s", dir, name),
			    *draft = draft_write(dir, &(struct file_map){(const uint8_t *)text, strlen(text)}, 1, err);
	if (!draft)
		return -1;
	return file_claim(draft, path) ? 0 : draft_fail(dir, draft, err);
}

int archive_create(const char *dir, const char *database, struct error *err)
{
	_cleanup_free_ char *text = str_printf(ARCHIVE_MARKER "=" ARCHIVE_FORMAT " database=%s\n", database);
	return archive_put_text(dir, ARCHIVE_MARKER, text, err);
}

int archive_mark(const struct archive *archive, const struct identity *owner, uint64_t owned_from, struct error *err)
{
	_cleanup_free_ char *text = str_printf(
	    ARCHIVE_MARKER "=" ARCHIVE_FORMAT " database=%s identity=" IDENTITY_FORMAT " cluster=" IDENTITY_FORMAT " from=%llu\n",
	    archive->resource, (unsigned long long)owner->database, (unsigned long long)owner->cluster, (unsigned long long)owned_from);
	return archive_put_text(archive->dir, ARCHIVE_MARKER, text, err);
}

/* Reads the owner from the marker's fields. Returns false if it is there only in part, or is damaged. */
static bool owner_parse(const struct fields *fields, struct archive *archive)
{
	const char *database = fields_get(fields, "identity"), *cluster = fields_get(fields, "cluster"), *from = fields_get(fields, "from");
	if (!database || !cluster || !from)
		return !database && !cluster && !from;
	_cleanup_free_ char *both = str_printf("%s:%s", database, cluster);
	return identity_parse(both, &archive->owner) && !archive->owner.parent && parse_u64(from, 1, UINT32_MAX, &archive->owned_from);
}

static int marker_read(const char *dir, const char *database, struct archive *archive, struct error *err)
{
	_cleanup_(fields_clear) struct fields fields = {0};
	if (fields_read(dir, ARCHIVE_MARKER, &fields, err))
		return -1;
	const char *format = fields_get(&fields, ARCHIVE_MARKER), *owner = fields_get(&fields, "database");
	if (!format || !owner)
		return error_set(err, OCF_ERR_GENERIC, "%s is no archive, or is not mounted: it has no file " ARCHIVE_MARKER, dir);
	if (!str_equal(format, ARCHIVE_FORMAT))
		return error_set(err, OCF_ERR_INSTALLED, "%s has format %.16s, and this is an older Systole: upgrade it", dir, format);
	if (database && !str_equal(owner, database))
		return error_set(err, OCF_ERR_ARGS, "%s is the archive of the database %.64s: give each its own directory", dir, owner);
	if (!owner_parse(&fields, archive))
		return error_set(err, OCF_ERR_GENERIC, "the identity in %s/" ARCHIVE_MARKER " is damaged: restore that file, or empty it",
				 dir);
	archive->resource = str_dup(owner);
	return 0;
}

static int backups_read(struct archive_history *history, struct error *err)
{
	_cleanup_(names_clear) struct names names = {0};
	if (dir_list(history->dir, &names, err))
		return -1;
	history->backups = mem_alloc((names.count + 1) * sizeof(*history->backups));
	for (size_t i = 0; i < names.count; i++) {
		uint64_t time_s = stamp_parse(names.items[i]);
		if (time_s && str_equal(names.items[i] + STAMP_TEXT - 1, BACKUP_SUFFIX))
			history->backups[history->backup_count++] = time_s;
	}
	return 0;
}

/* Reads the history in the directory `name`, and adds it to the archive's list. A history without its file "about" is skipped, because
 * it is being created or removed. */
static int archive_history_read(struct archive *archive, const char *name, uint64_t number, struct error *err)
{
	_cleanup_free_ char *dir = str_printf("%s/%s", archive->dir, name);
	_cleanup_(fields_clear) struct fields about = {0}, until = {0};
	if (fields_read(dir, HISTORY_ABOUT, &about, err) || fields_read(dir, HISTORY_UNTIL, &until, err))
		return -1;
	if (!fields_get(&about, "start"))
		return 0;
	archive->histories = mem_grow(archive->histories, archive->count + 1, sizeof(*archive->histories));
	struct archive_history *history = &archive->histories[archive->count++];
	*history = (struct archive_history){.dir = str_dup(dir),
					    .number = number,
					    .generation = number_or(fields_get(&about, "generation"), 0),
					    .began_s = (uint32_t)number_or(fields_get(&about, "began"), 0),
					    .start = str_dup(fields_get(&about, "start")),
					    .until_s = (uint32_t)number_or(fields_get(&until, "until"), 0),
					    .until_piece = number_or(fields_get(&until, "piece"), 0)};
	history->origin = origin_parse(fields_get(&about, "why"));
	return backups_read(history, err);
}

int archive_open(const char *dir, const char *database, struct archive *ret, struct error *err)
{
	_cleanup_(names_clear) struct names names = {0};
	struct archive archive = {.dir = str_dup(dir)};
	if (marker_read(dir, database, &archive, err) || dir_list(dir, &names, err)) {
		archive_clear(&archive);
		return -1;
	}
	for (size_t i = 0; i < names.count; i++) {
		uint64_t number = str_starts(names.items[i], HISTORY_PREFIX) ? number_or(names.items[i] + strlen(HISTORY_PREFIX), 0) : 0;
		if (number && archive_history_read(&archive, names.items[i], number, err)) {
			archive_clear(&archive);
			return -1;
		}
	}
	*ret = archive;
	return 0;
}

void archive_clear(struct archive *archive)
{
	for (size_t i = 0; i < archive->count; i++) {
		free(archive->histories[i].dir);
		free(archive->histories[i].start);
		free(archive->histories[i].backups);
	}
	free(archive->histories);
	free(archive->dir);
	free(archive->resource);
	*archive = (struct archive){0};
}

const struct archive_history *archive_newest(const struct archive *archive)
{
	return archive->count ? &archive->histories[archive->count - 1] : NULL;
}

int archive_history_begin(const struct archive *archive, enum origin origin, uint64_t generation, const struct gtid_set *start,
			  struct error *err)
{
	const struct archive_history *newest = archive_newest(archive);
	_cleanup_free_ char *dir = str_printf("%s/" HISTORY_PREFIX "%06llu", archive->dir, newest ? newest->number + 1ull : 1ull),
			    *position = gtid_set_format(start),
			    *about = str_printf("began=%llu why=%s generation=%llu start=%s\n", (unsigned long long)clock_wall_s(),
						origin_name(origin), (unsigned long long)generation, position);
	if (mkdir(dir, 0700) && errno != EEXIST)
		return error_set(err, OCF_ERR_GENERIC, "cannot make %s: %s", dir, strerror(errno));
	return archive_put_text(dir, HISTORY_ABOUT, about, err);
}

int archive_history_mark_complete(const struct archive_history *history, uint64_t until_s, uint64_t piece, struct error *err)
{
	_cleanup_free_ char *text = str_printf("until=%llu piece=%llu\n", (unsigned long long)until_s, (unsigned long long)piece);
	return archive_put_text(history->dir, HISTORY_UNTIL, text, err);
}

char *archive_backup_path(const struct archive_history *history, uint64_t time_s)
{
	char stamp[STAMP_TEXT];
	stamp_format(time_s, stamp);
	return str_printf("%s/%s" BACKUP_SUFFIX, history->dir, stamp);
}

struct gtid_set *archive_backup_position(const struct archive_history *history, uint64_t time_s, struct error *err)
{
	_cleanup_free_ char *path = archive_backup_path(history, time_s);
	_cleanup_(file_unmap) struct file_map map = {0};
	if (file_map(path, &map, err))
		return NULL;
	struct gtid_set *position = backup_position(map.bytes, map.size);
	if (!position)
		error_set(err, OCF_ERR_GENERIC, "the backup %s is damaged, or was copied in part", path);
	return position;
}
