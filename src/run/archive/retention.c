#include "run/archive/retention.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/archive/decide_retention.h"
#include "core/backup/backup.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "io/clock.h"
#include "io/files.h"
#include "run/archive/archive.h"
#include "run/archive/archive_backups.h"
#include "run/storage/storage.h"

struct expiry {
	struct gtid_set **positions; /* of the backups that stay in the history */
	size_t count;
	char *expired; /* a piece that is removed once a later one is found: the last piece says where the history ends */
	char *day;
	struct names batch; /* the pieces of that day that are deleted together */
};

static void expiry_clear(struct expiry *expiry)
{
	for (size_t i = 0; i < expiry->count; i++)
		gtid_set_free(expiry->positions[i]);
	free(expiry->positions);
	free(expiry->expired);
	free(expiry->day);
	names_clear(&expiry->batch);
}

/* Adds the expired piece to the batch. If the next piece is of another day, it deletes the batch and its directory. */
static int expired_remove(struct expiry *expiry, const char *next_day, struct error *err)
{
	names_add(&expiry->batch, str_dup(expiry->expired));
	if (str_equal(expiry->day, next_day))
		return 0;
	return storage_remove_all(expiry->day, &expiry->batch, err) ? -1 : storage_directory_retire(expiry->day, err);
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
	str_set(&expiry->day, piece_file->day);
	str_set(&expiry->expired, piece_file->file);
	return 0;
}

static int piece_note(const struct piece_file *piece_file, void *names, struct error *err)
{
	(void)err;
	names_add(names, str_dup(piece_file->file));
	return 0;
}

/* Removes a history whose backups are gone. Readers see it until its last file goes, so an interrupted removal is taken up again. */
static int history_remove(const struct archive_history *history, struct error *err)
{
	static const char *const notes[] = {HISTORY_WANTED, HISTORY_ENDED, HISTORY_UNTIL, HISTORY_ABOUT};
	_cleanup_(names_clear) struct names days = {0}, pieces = {0};
	if (archive_history_days(history, &days, err))
		return -1;
	for (size_t i = 0; i < days.count; i++)
		if (day_visit(days.items[i], true, piece_note, &pieces, err) || storage_remove_all(days.items[i], &pieces, err) ||
		    storage_directory_retire(days.items[i], err))
			return -1;
	for (size_t i = 0; i < ARRAY_LENGTH(notes); i++)
		if (storage_remove(history->dir, notes[i], err))
			return -1;
	return storage_directory_retire(history->dir, err);
}

/* Lists the backups of the owner's histories, the oldest first. The last verified one stays while a later one has failed. The
 * caller frees. */
static struct dated_backup *backups_list(const struct archive *archive, size_t *ret_count)
{
	struct dated_backup *all = NULL;
	size_t count = 0;
	for (size_t h = 0; h < archive->count; h++) {
		const struct archive_history *history = &archive->histories[h];
		uint64_t proven_s =
		    h + 1 == archive->count && archive_backup_failed(history) ? archive_newest_marked(history, MARK_VERIFIED) : 0;
		for (size_t i = 0; history->number >= archive->owned_from && i < history->backup_count; i++) {
			all = mem_grow(all, count + 1, sizeof(*all));
			all[count++] =
			    (struct dated_backup){.history = h, .time_s = history->backups[i], .stays = history->backups[i] == proven_s};
		}
	}
	*ret_count = count;
	return all;
}

/* Refuses a file that is no backup, or is of another database than the owner's. One without an identity, of an older node, passes. */
static int backup_identity_check(const struct archive *archive, const struct dated_backup *backup, struct error *err)
{
	_cleanup_free_ char *path = archive_backup_path(&archive->histories[backup->history], backup->time_s);
	struct backup about;
	if (backup_lines_read(path, &about, NULL, err))
		return storage_check(err)
			   ? -1
			   : error_set(err, OCF_ERR_GENERIC, "%s is no backup, or is damaged: move it out of the archive", path);
	if (!identity_conflicts(about.identity, archive->owner.database))
		return 0;
	return error_set(err, OCF_ERR_GENERIC,
			 "%s is of database " IDENTITY_FORMAT ", not of " IDENTITY_FORMAT ": move it out of the archive", path,
			 (unsigned long long)about.identity, (unsigned long long)archive->owner.database);
}

/* Removes expired backups, histories and pieces, in that order, so that no backup is left without its pieces. Nothing is removed if a
 * backup that should stay cannot be read. */
int retention_apply(const struct archive *archive, uint64_t kept, uint64_t kept_s, uint64_t *ret_removed, struct error *err)
{
	_cleanup_(expiry_clear) struct expiry expiry = {0};
	size_t count;
	_cleanup_free_ struct dated_backup *all = backups_list(archive, &count);
	*ret_removed = 0;
	if ((!kept && !kept_s) || !count || !archive->owner.cluster)
		return 0;
	for (size_t i = 0; i < count; i++)
		if (backup_identity_check(archive, &all[i], err))
			return -1;
	uint64_t now_s = clock_wall_s(), since_s = !kept_s ? UINT64_MAX : kept_s < now_s ? now_s - kept_s : 0;
	const struct archive_history *oldest = &archive->histories[decide_retention(all, count, kept ? kept : 1, since_s)];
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
		if (!all[i].stays && archive_backup_remove(&archive->histories[all[i].history], all[i].time_s, err))
			return -1;
		*ret_removed += !all[i].stays;
	}
	for (const struct archive_history *older = archive->histories; older < oldest; older++)
		if (older->number >= archive->owned_from && history_remove(older, err))
			return -1;
	return pieces_forward(oldest, 0, piece_expire, &expiry, err) || storage_check(err)
		   ? -1
		   : storage_remove_all(expiry.day, &expiry.batch, err);
}
