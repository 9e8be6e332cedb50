/* omitting.h - keeps the tables whose rows a restore lacks out of the replay, and notices when that makes others inexact. */
#pragma once

#include <stdio.h>

#include "core/archive/omissions.h"
#include "core/archive/selection.h"
#include "run/archive/archive.h"
#include "run/node/context.h"

/* A transaction that a restore has failed on, or whose result may be wrong. */
struct obstacle {
	char gtid[BINLOG_GTID_TEXT]; /* "": none is known */
	char table[400];	     /* that it changes; may be "" */
};

struct omitting {
	struct omissions omissions;
	struct selection selection;
	struct names children;	 /* the skipped tables that refer to others, quoted */
	FILE *relay;		 /* that is being written */
	bool masked;		 /* the relay log has rows that the applier must skip */
	struct error inexact;	 /* why a table may be wrong; no sentence: all are exact */
	struct obstacle first;	 /* such transaction */
	const struct binlog *at; /* the transaction that is being written */
};

/* Adds the tables of `named`, the MEMORY tables on the session's server, and all that uses them. Refuses a table whose changes cascade to
 * one that stays. */
[[nodiscard]] int omitting_begin(struct omitting *omitting, struct context *session, const struct omissions *named, struct error *err);
/* Skips the rows of all tables that `wanted` does not depend on, and lists omitting->children. With NULL it keeps the selection. */
[[nodiscard]] int omitting_select(struct omitting *omitting, struct context *session, const struct table *wanted, struct error *err);
/* Tells whether an event maps a table whose rows are left out. */
bool omitting_masks(const struct omitting *omitting, const struct binlog_event *event);
/* Writes the transaction that was read last from a piece to the relay log. `masked`: it has such an event. The caller checks that file
 * for errors. */
[[nodiscard]] int omitting_write(struct omitting *omitting, const struct opened_piece *piece, bool masked, FILE *relay, struct error *err);
/* Tells the applier, before its start, what to skip. It empties omitting->children, whose old rows would forbid changes of their parents. */
[[nodiscard]] int omitting_filter(struct omitting *omitting, struct context *session, struct error *err);
/* Refuses a named table that neither the backup nor the relay log has. */
[[nodiscard]] int omitting_check(const struct omitting *omitting, struct error *err);
void omitting_clear(struct omitting *omitting);
/* Drops the tables that the user leaves out, so that none stays with the rows of an earlier time. */
[[nodiscard]] int omitting_end(const struct omitting *omitting, struct context *session, struct error *err);
/* Describes the transaction that was read last from a piece. */
void obstacle_describe(const struct opened_piece *piece, struct obstacle *ret);
