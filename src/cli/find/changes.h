/* changes.h - collects what the transactions of an archive have done to tables, and ranks that. */
#ifndef SYSTOLE_CLI_FIND_CHANGES_H
#define SYSTOLE_CLI_FIND_CHANGES_H

#include "core/archive/effect.h"
#include "run/archive/archive.h"

enum {
	CHANGES_SHOWN = 10, /* of those that destroy, and of those that change rows */
};

/* What one transaction has done to one table. */
struct table_change {
	struct effect effect;
	uint64_t rows, bytes; /* 0: not known */
	char *statement;      /* may be NULL */
	char gtid[BINLOG_GTID_TEXT];
	uint64_t time_s, history, piece, offset;
};
struct table_changes {
	struct table_change *items;
	size_t count;
};
void table_change_add(struct table_changes *list, struct table_change change);
void table_changes_clear(struct table_changes *list);

/* Zeroed at first. */
struct ranking {
	struct table_changes whole; /* of whole tables, with the creations between them */
	struct table_changes rows;  /* the largest of rows, the largest first */
};
/* Takes over a change, and keeps it if it may be shown. */
void ranking_add(struct ranking *ranking, struct table_change change);
/* Lists what to show, and returns how many: first what has hit a whole table or stands out by its size, the newest first; then by size. */
size_t ranking_list(struct ranking *ranking, const struct table_change *ret[static 2 * CHANGES_SHOWN]);
/* Tells whether the first of that list is likely to be the mistake: it stands out by its size, or it has hit a whole table and was
 * followed neither by a large change nor by one of what it had dropped. */
bool ranking_singles_out(const struct ranking *ranking, const struct table_change *first);
/* Returns the newest DROP, TRUNCATE or replacement of a table or schema between these times, or NULL. It lasts until ranking_add(). */
const struct table_change *ranking_last_drop(struct ranking *ranking, uint64_t from_s, uint64_t to_s);
void ranking_clear(struct ranking *ranking);

#endif
