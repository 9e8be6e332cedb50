/* omitting.h - keeps the tables whose rows a restore lacks out of the replay, and notices when that makes others inexact. */
#ifndef SYSTOLE_RUN_RESTORE_OMITTING_H
#define SYSTOLE_RUN_RESTORE_OMITTING_H

#include <stdio.h>

#include "core/archive/omissions.h"
#include "run/archive/archive.h"
#include "run/node/context.h"

/* A transaction that a restore has failed on, or whose result may be wrong. */
struct obstacle {
	char gtid[BINLOG_GTID_TEXT]; /* "": none is known */
	char table[400];	     /* that it changes; may be "" */
};

struct omitting {
	struct omissions omissions;
	bool masked;		 /* the relay log has rows that the applier must skip */
	struct error inexact;	 /* why a table may be wrong; no sentence: all are exact */
	struct obstacle first;	 /* such transaction */
	const struct binlog *at; /* the transaction that is being written */
};

/* Adds the tables of `named`, the MEMORY tables on the session's server, and all that uses them. Refuses a table whose changes cascade to
 * one that stays. */
int omitting_begin(struct omitting *omitting, struct context *session, const struct omissions *named, struct error *err);
/* Writes the transaction that was read last from a piece to the relay log. The caller checks that file for errors. */
int omitting_write(struct omitting *omitting, const struct opened_piece *piece, FILE *relay, struct error *err);
/* Tells the applier, before its start, what to skip. Refuses a named table that neither the backup nor the relay log has. */
int omitting_filter(const struct omitting *omitting, struct context *session, struct error *err);
/* Drops the tables that the user leaves out, so that none stays with the rows of an earlier time. */
int omitting_end(const struct omitting *omitting, struct context *session, struct error *err);
/* Describes the transaction that was read last from a piece. */
void obstacle_describe(const struct opened_piece *piece, struct obstacle *ret);

#endif
