#include "run/archive/retention.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/archive/decide_retention.h"
#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "io/files.h"
#include "run/archive/archive.h"

struct expiry {
	struct gtid_set **positions; /* of the backups that stay in the history */
	size_t count;
	char *expired; /* a piece that is removed once a later one is found: the last piece says where the history ends */
};

static void expiry_clear(struct expiry *expiry)
{
	for (size_t i = 0; i < expiry->count; i++)
		gtid_set_free(expiry->positions[i]);
	free(expiry->positions);
	free(expiry->expired);
}

/* Deletes all drafts in a directory, which killed archivers leave, and then the directory if it is empty. It is no error if that stays. */
static int directory_retire(const char *dir, struct error *err)
{
	if (drafts_remove(dir, NULL, err))
		return -1;
	(void)rmdir(dir);
	return 0;
}

/* Deletes the expired piece, and also its day's directory if the next piece is of another day. */
static int expired_remove(struct expiry *expiry, const char *next_day, struct error *err)
{
	char *day = expiry->expired;
	if (file_remove(expiry->expired, err))
		return -1;
	*strrchr(day, '/') = '\0';
	return str_equal(day, next_day) ? 0 : directory_retire(day, err);
}

/* Deletes the piece marked before, and marks this one as expired if the history's remaining backups all have its transactions; else returns
 * 1. So the last piece always stays. One with a damaged header stays too, for people to look at. */
static int piece_expire(const struct piece_file *piece_file, void *data, struct error *err)
{
	struct expiry *expiry = data;
	_cleanup_(piece_close) struct opened_piece opened = {0};
	if (piece_open(piece_file, false, &opened, NULL))
		return 0;
	if (expiry->expired && expired_remove(expiry, piece_file->day, err))
		return -1;
	for (size_t i = 0; i < expiry->count; i++)
		if (!gtid_set_reaches(expiry->positions[i], opened.piece.after))
			return 1;
	free(expiry->expired);
	expiry->expired = str_printf("%s/%s", piece_file->day, piece_file->file);
	return 0;
}

static int piece_remove(const struct piece_file *piece_file, void *unused, struct error *err)
{
	_cleanup_free_ char *path = str_printf("%s/%s", piece_file->day, piece_file->file);
	(void)unused;
	return file_remove(path, err);
}

/* Removes a history whose backups are gone. Readers see it until its last file goes, so an interrupted removal is taken up again. */
static int history_remove(const struct archive_history *history, struct error *err)
{
	static const char *const notes[] = {HISTORY_WANTED, HISTORY_ENDED, HISTORY_UNTIL, HISTORY_ABOUT};
	_cleanup_(names_clear) struct names days = {0};
	if (archive_history_days(history, &days, err))
		return -1;
	for (size_t i = 0; i < days.count; i++)
		if (day_visit(days.items[i], true, piece_remove, NULL, err) || directory_retire(days.items[i], err))
			return -1;
	for (size_t i = 0; i < ARRAY_LENGTH(notes); i++) {
		_cleanup_free_ char *path = str_printf("%s/%s", history->dir, notes[i]);
		if (file_remove(path, err))
			return -1;
	}
	return directory_retire(history->dir, err);
}

/* Lists the backups of the owner's histories, the oldest first. The caller frees. */
static struct dated_backup *backups_list(const struct archive *archive, size_t *ret_count)
{
	struct dated_backup *all = NULL;
	size_t count = 0;
	for (size_t h = 0; h < archive->count; h++) {
		const struct archive_history *history = &archive->histories[h];
		for (size_t i = 0; history->number >= archive->owned_from && i < history->backup_count; i++) {
			all = mem_grow(all, count + 1, sizeof(*all));
			all[count++] = (struct dated_backup){.history = h, .time_s = history->backups[i]};
		}
	}
	*ret_count = count;
	return all;
}

/* Refuses a file that is no backup, or is of another database than the owner's. One without an identity, of an older node, passes. */
static int backup_identity_check(const struct archive *archive, const struct dated_backup *backup, struct error *err)
{
	_cleanup_free_ char *path = archive_backup_path(&archive->histories[backup->history], backup->time_s);
	_cleanup_(file_unmap) struct file_map map = {0};
	struct backup about;
	if (file_map(path, &map, err))
		return -1;
	if (!backup_head(map.bytes, map.size, &about))
		return error_set(err, OCF_ERR_GENERIC, "%s is no backup, or is damaged: move it out of the archive", path);
	if (!identity_conflicts(about.identity, archive->owner.database))
		return 0;
	return error_set(err, OCF_ERR_GENERIC,
			 "%s is of database " IDENTITY_FORMAT ", not of " IDENTITY_FORMAT ": move it out of the archive", path,
			 (unsigned long long)about.identity, (unsigned long long)archive->owner.database);
}

/* Removes expired backups, histories and pieces, in that order, so that no backup is left without its pieces. Nothing is removed if a
 * backup that should stay cannot be read. */
int retention_apply(const struct archive *archive, uint64_t kept, uint64_t *ret_removed, struct error *err)
{
	_cleanup_(expiry_clear) struct expiry expiry = {0};
	size_t count;
	_cleanup_free_ struct dated_backup *all = backups_list(archive, &count);
	*ret_removed = 0;
	if (!kept || !count || !archive->owner.cluster)
		return 0;
	for (size_t i = 0; i < count; i++)
		if (backup_identity_check(archive, &all[i], err))
			return -1;
	const struct archive_history *oldest = &archive->histories[decide_retention(all, count, kept)];
	expiry.positions = mem_alloc(count * sizeof(*expiry.positions));
	for (size_t i = 0; i < count; i++) {
		_cleanup_gtid_ struct gtid_set *position =
		    all[i].stays ? archive_backup_position(&archive->histories[all[i].history], all[i].time_s, err) : NULL;
		if (all[i].stays && !position)
			return -1;
		if (position && &archive->histories[all[i].history] == oldest)
			expiry.positions[expiry.count++] = gtid_set_copy(position);
	}
	for (size_t i = 0; i < count; i++) {
		_cleanup_free_ char *path = archive_backup_path(&archive->histories[all[i].history], all[i].time_s);
		if (!all[i].stays && file_remove(path, err))
			return -1;
		*ret_removed += !all[i].stays;
	}
	for (const struct archive_history *older = archive->histories; older < oldest; older++)
		if (older->number >= archive->owned_from && history_remove(older, err))
			return -1;
	return pieces_forward(oldest, 0, piece_expire, &expiry, err);
}
