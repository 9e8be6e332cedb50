/* restoring.h - the steps of every restore: what is chosen, and how a data directory is made of it. Where that goes is the caller's. */
#ifndef SYSTOLE_CLI_RESTORE_RESTORING_H
#define SYSTOLE_CLI_RESTORE_RESTORING_H

#include <stdio.h>

#include "cli/job/job.h"
#include "core/backup/backup.h"
#include "run/archive/archive.h"
#include "run/archive/plan.h"
#include "run/archive/replay.h"

/* Zeroed at first. */
struct restoring {
	struct context *ctx; /* the job's */
	bool locked;
	int lock;
	uid_t uid; /* the server's */
	gid_t gid;
	struct archive archive;
	struct plan plan; /* of a FILE: without a history, and filled in when it is unpacked */
	FILE *input;
	struct backup about;
	uint64_t size; /* of the backup; 0: not known */
	struct replay replay;
};

/* Chooses and opens the backup that the request names; from an archive, for which it may wait, it also plans and prints the transactions.
 * Opens job->ctx and takes this node's restore lock. Refuses an unfit server version, and what identity_judge() refuses. */
int restoring_open(struct restoring *restoring, struct job *job);
/* Checks that the directory's file system has room for the backup, and twice for the transactions: as relay log, and as data. */
int restoring_fits(const struct restoring *restoring, const char *dir, struct error *err);
/* Unpacks the backup into `data`, an empty directory of the server's user. If needed, a scratch server then applies the archive's
 * transactions, checks tables and sets accounts. The context is a struct restoring, after restoring_open(). */
int restoring_make(void *context, const char *data, struct error *err);
/* Prints the transaction and the time with which the restored data ends. */
void restoring_end_print(const struct restoring *restoring);
void restoring_clear(struct restoring *restoring);

#endif
