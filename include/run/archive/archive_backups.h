/* archive_backups.h - the backups of a history, and the marks beside them. */
#pragma once

#include <stdint.h>

#include "core/backup/backup.h"
#include "run/archive/archive.h"

/* What is known about a backup. Each mark is a small file with the backup's time in its name. */
enum backup_mark {
	MARK_VERIFIED = 1 << 0,
	MARK_FAILED = 1 << 1,	 /* its verification; the file says why */
	MARK_TEMPORARY = 1 << 2, /* replicated temporary tables were open, which no backup has */
	MARK_SKIPPED = 1 << 3,	 /* its verification was due, and the node could not do it; the file says why */
	MARK_COPIED = 1 << 4,	 /* a monthly backup that Systole has copied there itself, after a check of its identity */
};

/* Lists a history's backups and their marks into it. */
[[nodiscard]] int archive_backups_list(struct archive_history *history, struct error *err);
/* Fetches from a remote, at once, the first and last lines of a history's backups. */
void archive_backups_fetch_ahead(const struct archive_history *history);
/* Does the same for the marks that give a reason. */
void archive_marks_fetch_ahead(const struct archive_history *history);
/* Returns the path of the history's backup that was complete at time_s. The caller frees. */
char *archive_backup_path(const struct archive_history *history, uint64_t time_s);

/* Reads the GTID position at which the history's backup of time_s was taken. Returns NULL with an error unless the backup is sound. The
 * caller frees. */
struct gtid_set *archive_backup_position(const struct archive_history *history, uint64_t time_s, struct error *err);

/* What a backup's first and last line say of it. */
enum backup_state {
	BACKUP_UNREADABLE = 0, /* the store does not hand it out, so nothing is known about its content */
	BACKUP_DAMAGED,
	BACKUP_SOUND,
};

/* Reads both lines of the history's backup of time_s. Unless it is sound, err says why. */
enum backup_state archive_backup_state(const struct archive_history *history, uint64_t time_s, struct error *err);
/* Reads a backup's first line, and unless ret_end is NULL its last one, whose position the caller frees. */
enum backup_state backup_lines_read(const char *path, struct backup *ret, struct backup_end *ret_end, struct error *err);
/* Refuses a file that is no backup, or is of another database than the owner's. One without an identity, of an older node, passes. */
[[nodiscard]] int archive_backup_identity_check(const struct archive *archive, const char *path, struct error *err);
/* Writes a mark with this text, or deletes it if that is NULL. */
[[nodiscard]] int archive_backup_mark(const struct archive_history *history, uint64_t time_s, enum backup_mark mark, const char *text,
				      struct error *err);
/* Returns the text of a mark as one plain line, or NULL. The caller frees. */
char *archive_mark_text(const struct archive_history *history, uint64_t time_s, enum backup_mark mark);
/* Returns the time of the history's newest backup with this mark, or 0. */
uint64_t archive_newest_marked(const struct archive_history *history, enum backup_mark mark);
/* Returns the time of a backup that has failed its verification, unless a newer one has passed; else 0. */
uint64_t archive_backup_failed(const struct archive_history *history);
/* Adds the names of a backup's marks, and then its own. */
void archive_backup_names(uint64_t time_s, struct names *names);
