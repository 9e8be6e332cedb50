#include "run/archive/archive_backups.h"

#include <string.h>

#include "base/str.h"
#include "core/facts/identity.h"
#include "run/storage/storage.h"

#define MARK_MAX 1024 /* bytes */

/* By the value of enum backup_mark; 0 is the backup itself. */
static const char *const suffixes[] = {".backup",
				       [MARK_VERIFIED] = ".verified",
				       [MARK_FAILED] = ".failed",
				       [MARK_TEMPORARY] = ".temporary",
				       [MARK_SKIPPED] = ".skipped",
				       [MARK_COPIED] = ".copied"};

static char *name_make(uint64_t time_s, unsigned int mark)
{
	char stamp[STAMP_TEXT];
	stamp_format(time_s, stamp);
	return str_printf("%s%s", stamp, suffixes[mark]);
}

static char *path_make(const struct archive_history *history, uint64_t time_s, unsigned int mark)
{
	_cleanup_free_ char *name = name_make(time_s, mark);
	return str_printf("%s/%s", history->dir, name);
}

char *archive_backup_path(const struct archive_history *history, uint64_t time_s)
{
	return path_make(history, time_s, 0);
}

int archive_backups_list(struct archive_history *history, struct error *err)
{
	_cleanup_(names_clear) struct names names = {0};
	if (storage_list(history->dir, &names, err))
		return -1;
	history->backups = mem_alloc((names.count + 1) * sizeof(*history->backups));
	history->marks = mem_alloc((names.count + 1) * sizeof(*history->marks));
	for (size_t i = 0; i < names.count; i++) {
		uint64_t time_s = stamp_parse(names.items[i]);
		for (unsigned int mark = 0; time_s && mark < countof(suffixes); mark++) {
			if (!str_equal(names.items[i] + STAMP_TEXT - 1, suffixes[mark]))
				continue;
			if (!mark)
				history->backups[history->backup_count++] = time_s;
			else if (history->backup_count && history->backups[history->backup_count - 1] == time_s)
				history->marks[history->backup_count - 1] |= mark;
		}
	}
	return 0;
}

void archive_backups_fetch_ahead(const struct archive_history *history)
{
	_cleanup_(names_clear) struct names names = {0};
	for (size_t i = 0; i < history->backup_count; i++)
		names_add(&names, name_make(history->backups[i], 0));
	storage_fetch_ahead(history->dir, &names, STORAGE_HEAD);
	storage_fetch_ahead(history->dir, &names, STORAGE_TAIL);
}

void archive_marks_fetch_ahead(const struct archive_history *history)
{
	_cleanup_(names_clear) struct names names = {0};
	for (size_t i = 0; i < history->backup_count; i++) {
		names_add(&names, name_make(history->backups[i], MARK_FAILED));
		names_add(&names, name_make(history->backups[i], MARK_SKIPPED));
	}
	storage_fetch_ahead(history->dir, &names, STORAGE_WHOLE);
}

static enum backup_state damage_report(const char *path, struct error *err)
{
	error_set(err, OCF_ERR_GENERIC, "the backup %s is damaged, or was copied in part", path);
	return BACKUP_DAMAGED;
}

static enum backup_state last_line_read(const char *path, struct backup_end *ret, struct error *err)
{
	for (enum storage_part part = STORAGE_TAIL; part <= STORAGE_LONG_TAIL; part++) {
		_cleanup_(file_unmap) struct file_map tail = {0};
		if (storage_map(path, part, &tail, err))
			return BACKUP_UNREADABLE;
		if (backup_tail(tail.bytes, tail.size, ret))
			return BACKUP_SOUND;
	}
	return damage_report(path, err);
}

enum backup_state backup_lines_read(const char *path, struct backup *ret, struct backup_end *ret_end, struct error *err)
{
	_cleanup_(file_unmap) struct file_map head = {0};
	if (storage_map(path, STORAGE_HEAD, &head, err))
		return BACKUP_UNREADABLE;
	if (!backup_head(head.bytes, head.size, ret))
		return damage_report(path, err);
	return ret_end ? last_line_read(path, ret_end, err) : BACKUP_SOUND;
}

static enum backup_state position_read(const struct archive_history *history, uint64_t time_s, struct gtid_set **ret, struct error *err)
{
	_cleanup_free_ char *path = archive_backup_path(history, time_s);
	struct backup about;
	struct backup_end end;
	enum backup_state state = backup_lines_read(path, &about, &end, err);
	if (state != BACKUP_SOUND)
		return state;
	*ret = gtid_set_parse(about.server.flavour, end.position);
	free(end.position);
	return *ret ? BACKUP_SOUND : damage_report(path, err);
}

struct gtid_set *archive_backup_position(const struct archive_history *history, uint64_t time_s, struct error *err)
{
	struct gtid_set *position = nullptr;
	return position_read(history, time_s, &position, err) == BACKUP_SOUND ? position : nullptr;
}

enum backup_state archive_backup_state(const struct archive_history *history, uint64_t time_s, struct error *err)
{
	_cleanup_gtid_ struct gtid_set *position = nullptr;
	return position_read(history, time_s, &position, err);
}

int archive_backup_identity_check(const struct archive *archive, const char *path, struct error *err)
{
	struct backup about;
	enum backup_state state = backup_lines_read(path, &about, nullptr, err);
	if (state == BACKUP_DAMAGED)
		return error_set(err, OCF_ERR_GENERIC, "%s is no backup, or is damaged: move it out of the archive", path);
	if (state == BACKUP_UNREADABLE)
		return storage_check(err) ? -1 : error_wrap(err, "a backup cannot be read, so check its permissions and storage class");
	if (!identity_conflicts(about.identity, archive->owner.database))
		return 0;
	return error_set(err, OCF_ERR_GENERIC,
			 "%s is of database " IDENTITY_FORMAT ", not of " IDENTITY_FORMAT ": move it out of the archive", path,
			 (unsigned long long)about.identity, (unsigned long long)archive->owner.database);
}

int archive_backup_mark(const struct archive_history *history, uint64_t time_s, enum backup_mark mark, const char *text, struct error *err)
{
	_cleanup_free_ char *path = path_make(history, time_s, mark);
	if (!text)
		return storage_remove(history->dir, basename(path), err);
	return storage_put(history->dir, basename(path), &(struct file_map){(const uint8_t *)text, strlen(text)}, 1, err);
}

char *archive_mark_text(const struct archive_history *history, uint64_t time_s, enum backup_mark mark)
{
	_cleanup_free_ char *path = path_make(history, time_s, mark);
	char *text = nullptr;
	if (storage_read(path, MARK_MAX, &text, nullptr) == 0 && text)
		str_plain(text, ' ');
	return text;
}

uint64_t archive_newest_marked(const struct archive_history *history, enum backup_mark mark)
{
	for (size_t i = history->backup_count; i-- > 0;)
		if (history->marks[i] & mark)
			return history->backups[i];
	return 0;
}

uint64_t archive_backup_failed(const struct archive_history *history)
{
	uint64_t failed_s = archive_newest_marked(history, MARK_FAILED);
	return failed_s >= archive_newest_marked(history, MARK_VERIFIED) ? failed_s : 0;
}

void archive_backup_names(uint64_t time_s, struct names *names)
{
	for (unsigned int mark = countof(suffixes); mark-- > 0;)
		if (suffixes[mark])
			names_add(names, name_make(time_s, mark));
}
