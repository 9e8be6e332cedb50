/* restoring.h - the steps of every restore: what is chosen, and how a data directory is made of it. Where that goes is the caller's. */
#pragma once

#include "cli/job/job.h"
#include "cli/restore/backup_input.h"
#include "core/backup/backup.h"
#include "run/archive/archive.h"
#include "run/archive/plan.h"
#include "run/restore/replay.h"

/* Zeroed at first. */
struct restoring {
	struct job *job;
	struct context *ctx; /* the job's */
	bool locked;
	int lock;
	uid_t uid; /* the server's */
	gid_t gid;
	struct archive archive;
	struct gtid_set *before;
	struct target target;
	struct attempts attempts;
	bool behind;	       /* the plan's history does not reach the present */
	bool archive_at_fault; /* an error has come from reading or applying it */
	struct plan plan;      /* of a FILE: without a history, and filled in when it is unpacked */
	struct backup_input input;
	struct replay replay;
};

/* Chooses and opens the backup that the request names; from an archive, for which it may wait, it also plans and prints the transactions.
 * Opens job->ctx and takes this node's restore lock. Refuses an unfit server version, and what identity_judge() refuses. */
int restoring_open(struct restoring *restoring, struct job *job);
/* Returns a text that names the request's source, moment and table. The caller frees. */
char *restore_name(const struct job *job);
/* Returns the room that the restore needs, beyond what an earlier run has left in `home`. That may be NULL. */
uint64_t restoring_bytes(const struct restoring *restoring, const char *home);
/* Checks that `dir` has that room. */
[[nodiscard]] int restoring_fits(const struct restoring *restoring, const char *dir, const char *home, struct error *err);
/* Unpacks the backup into `data`, the SCRATCH_DATA of a directory that is the restore's, unless that has a checkpoint of the same command.
 * If needed, a scratch server then applies the archive's transactions, checks tables and sets accounts. The context is a struct restoring,
 * after restoring_open(). If that fails, it tries older backups, and at last adds the ways on to the job's advice. */
[[nodiscard]] int restoring_make(void *context, const char *data, struct error *err);
/* Runs restoring_make() in `dir`, and removes that unless the restore can go on. Refuses without room, or during a backup here. */
[[nodiscard]] int restoring_in_temporary(struct restoring *restoring, const char *dir, struct error *err);
/* Runs restoring_make() for the step's data in scratch_place(), and removes that copy. Refuses without room, or during a backup here. */
int restoring_in_scratch_place(const struct job_step *step);
/* Returns the directory for a temporary copy of the data. The archive is not used, because the server's user may have no access there. */
const char *scratch_place(const struct database *database);
/* Ends a restore that has succeeded: returns 0, or fails with exit status 3 if a table may be wrong. */
int restoring_verdict(const struct restoring *restoring);
/* Prints the transaction and the time with which the restored data ends, and what it lacks. */
void restoring_end_print(const struct restoring *restoring);
void restoring_clear(struct restoring *restoring);
