/* plan.h - which backup and which transactions of the archive lead to a moment. It changes nothing. */
#ifndef SYSTOLE_RUN_ARCHIVE_PLAN_H
#define SYSTOLE_RUN_ARCHIVE_PLAN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/binlog/binlog.h"
#include "core/binlog/gtid.h"
#include "run/archive/archive.h"

/* Neither of the first two: as far as the archive goes. */
struct target {
	uint64_t until_s;	       /* nothing of this second, or later */
	const struct gtid_set *before; /* one transaction: nothing from that on */
	uint64_t history;	       /* 0: the newest that has it */
};

struct gtid_at_time {
	char gtid[BINLOG_GTID_TEXT]; /* "": there is none */
	uint64_t time_s;
};

struct plan {
	const struct archive_history *history; /* of the archive that it was made from */
	uint64_t backup_s;
	struct gtid_set *from, *to;	/* the backup's position, and where it ends */
	uint64_t count, bytes;		/* of the transactions in between */
	struct gtid_at_time last, next; /* the last of those, and the first that is left out */
	bool cut_short;			/* the archive says that it had more pieces at its end */
	uint64_t first, first_s;	/* the first piece that may be needed, and its day */
};

/* Reads all that it needs of the pieces: a gap, damage and a moment that the archive does not have are errors. */
int plan_make(const struct archive *archive, const struct target *target, struct plan *ret, struct error *err);
void plan_clear(struct plan *plan);

/* begins: it is the first that is given of this piece. */
typedef int plan_sink(const struct opened_piece *piece, bool begins, const struct file_map *transaction, void *data, struct error *err);
/* Reads the plan's transactions once more, in their order. */
int plan_read(const struct plan *plan, plan_sink *sink, void *data, struct error *err);

#endif
