/* plan.h - plans a point-in-time restore: which backup and which transactions of the archive it needs. It changes nothing. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/binlog/binlog.h"
#include "core/binlog/gtid.h"
#include "run/archive/archive.h"

#define ATTEMPTS_MAX 3
/* The backups that plan_make() has chosen for a target so far, whether or not it then succeeded. All are of one history. */
struct attempts {
	const struct archive_history *history;
	uint64_t backups_s[ATTEMPTS_MAX];
	size_t count;
};

/* The moment to restore to. Without until_s and before, it is the end of the archive. */
struct target {
	uint64_t until_s;	       /* leave out this second and all later ones */
	const struct gtid_set *before; /* leave out this transaction and all later ones */
	uint64_t history;	       /* its number; 0: the newest history that has the moment */
	uint64_t backup_s;	       /* begin with the last backup up to this time; 0: with the best */
	bool verifies;		       /* read all pieces for the plan */
	struct attempts *attempts;     /* unless NULL, each plan begins with another backup */
};

struct gtid_at_time {
	char gtid[BINLOG_GTID_TEXT]; /* "": there is none */
	uint64_t time_s;
};

struct plan {
	const struct archive_history *history; /* points into the archive */
	uint64_t backup_s;
	struct gtid_set *from, *to;	/* the backup's position, and the position after the restore */
	uint64_t count, bytes;		/* of the transactions in between, and roughly of their pieces as stored */
	uint64_t until_s;		/* the target's */
	struct gtid_at_time last, next; /* the last transaction to apply, if it was read, and the first that is left out */
	bool cut_short;			/* pieces are missing at the end of the history */
	uint64_t first, first_s;	/* the first piece that may be needed, and its day */
};

/* Chooses the backup and the transactions that restore the target. It reads only the last piece, unless the names leave a doubt. A gap,
 * damage in what it reads, or a target outside of the archive is an error. A restore to the end passes over histories without a backup, and
 * only sets ret->cut_short if the last pieces are missing. The caller clears. */
[[nodiscard]] int plan_make(const struct archive *archive, const struct target *target, struct plan *ret, struct error *err);
void plan_clear(struct plan *plan);

/* A callback for each transaction of a plan. `begins` is true for the first one that it gets from a piece. */
typedef int plan_sink(const struct opened_piece *piece, bool begins, const struct file_map *transaction, void *data, struct error *err);
/* How far a plan has been read. */
struct plan_cursor {
	struct gtid_set *position; /* its user frees it */
	uint64_t piece, day_s;	   /* no earlier piece has later transactions */
	double bytes;		   /* the share of the stored pieces that was passed */
};
/* Returns a cursor at the plan's backup. */
struct plan_cursor plan_start(const struct plan *plan);
/* Passes the plan's transactions after the cursor to `sink` in order, and advances the cursor after each. Fails at a gap or damage. On
 * success the plan has its last transaction and its exact end. */
[[nodiscard]] int plan_read(struct plan *plan, struct plan_cursor *cursor, plan_sink *sink, void *data, struct error *err);
/* Returns the size of a piece as it is stored. */
uint64_t piece_stored_bytes(const struct piece_file *piece);
