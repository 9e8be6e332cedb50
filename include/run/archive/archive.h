/* archive.h - the directory of the parameter archive: its histories, and their backups and pieces; doc/reference/archive.md. Every call may hang
 * for as long as the store does, so no action makes one. What is there may have been copied in part, or by anybody. */
#ifndef SYSTOLE_RUN_ARCHIVE_ARCHIVE_H
#define SYSTOLE_RUN_ARCHIVE_ARCHIVE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/archive/origin.h"
#include "core/archive/piece.h"
#include "core/binlog/gtid.h"
#include "core/facts/identity.h"
#include "io/files.h"

#define ARCHIVE_MARKER "systole-archive"
#define ARCHIVE_HURRY "now"	/* somebody waits for the next round */
#define HISTORY_WANTED "wanted" /* the primary no longer has the binary logs up to this position */
#define HISTORY_ENDED "ended"	/* a restore has left it */
#define HISTORY_ABOUT "about"
#define HISTORY_UNTIL "until"
#define BACKUP_SUFFIX ".backup"

/* A history: transactions without a gap, and the backups that they go on from. Times are seconds since 1970. */
struct archive_history {
	char *dir;
	uint64_t number, generation, began_s;
	enum origin origin;
	char *start;		       /* the position in front of its first transaction */
	uint64_t until_s, until_piece; /* with the pieces up to that number it has everything up to that time */
	uint64_t *backups;	       /* when each was complete, the oldest first */
	size_t backup_count;
};

struct archive {
	char *dir, *resource;
	struct identity owner;		   /* zeroes: it has none yet */
	uint64_t owned_from;		   /* the first history that is known to be of the owner's database */
	struct archive_history *histories; /* the oldest first */
	size_t count;
};

/* database: whose it must be; NULL: any. */
int archive_open(const char *dir, const char *database, struct archive *ret, struct error *err);
void archive_clear(struct archive *archive);
/* Makes an archive of a directory, or of one whose marker is empty. */
int archive_create(const char *dir, const char *database, struct error *err);
/* Writes an owner into the marker. Only owner.h decides that. */
int archive_mark(const struct archive *archive, const struct identity *owner, uint64_t owned_from, struct error *err);
/* NULL: it has none. */
const struct archive_history *archive_newest(const struct archive *archive);
/* A file in one of its directories, whole or not at all. */
int archive_put_text(const char *dir, const char *name, const char *text, struct error *err);
bool archive_has(const char *dir, const char *name);
/* A file on its disk, under a name that readers ignore. Returns its path, which the caller frees; NULL, with the reason. */
char *draft_write(const char *dir, const struct file_map *parts, size_t count, struct error *err);
/* Destructive: all drafts in that directory but the one with that path. */
int drafts_remove(const char *dir, const char *kept, struct error *err);

int archive_history_begin(const struct archive *archive, enum origin origin, uint64_t generation, const struct gtid_set *start,
			  struct error *err);
int archive_history_mark_complete(const struct archive_history *history, uint64_t until_s, uint64_t piece, struct error *err);
/* The path; the caller frees. */
char *archive_backup_path(const struct archive_history *history, uint64_t time_s);
/* Where that was taken; NULL, with the reason: it is damaged. The caller frees. */
struct gtid_set *archive_backup_position(const struct archive_history *history, uint64_t time_s, struct error *err);

struct piece_file {
	const char *day, *file; /* its directory's path, and its name there */
	struct piece_name name;
};
/* 0: go on; 1: enough; -1. */
typedef int piece_visit(const struct piece_file *piece, void *data, struct error *err);
/* In the order of their numbers, from the day of that time on; 0: all. */
int pieces_forward(const struct archive_history *history, uint64_t from_s, piece_visit *visit, void *data, struct error *err);
int pieces_backward(const struct archive_history *history, uint64_t from_s, piece_visit *visit, void *data, struct error *err);
/* Adds the paths of its directories of pieces, the oldest first. */
int archive_history_days(const struct archive_history *history, struct names *days, struct error *err);
/* The pieces in one of those. Returns what the last visit has. */
int day_visit(const char *day, bool forward, piece_visit *visit, void *data, struct error *err);

struct opened_piece {
	struct file_map map;
	struct piece piece;
	struct binlog binlog;
	size_t at; /* for binlog_next() */
};
/* whole: all of it is compared with its checksum. */
int piece_open(const struct piece_file *piece_file, bool whole, struct opened_piece *ret, struct error *err);
void piece_close(struct opened_piece *opened);

/* Where a history ends. */
struct tip {
	struct piece piece; /* of a history without any, only `after` */
	uint64_t number;
	char *day;
	bool overtaken; /* tip_add() has failed because another archiver is at work */
};
int tip_read(const struct archive_history *history, enum gtid_flavour flavour, struct tip *ret, struct error *err);
/* The piece becomes the tip, which owns it then. head: see piece_begin(). */
int tip_add(const struct archive_history *history, struct tip *tip, struct piece *piece, const struct file_map *head,
	    const struct file_map *transactions, size_t count, struct error *err);
void tip_clear(struct tip *tip);

#endif
