#include "cli/restore/backups.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/parse.h"
#include "cli/commands/backup.h"
#include "cli/job/local_node.h"
#include "cli/job/wait.h"
#include "cli/query/gather.h"
#include "cli/restore/restoring.h"
#include "cli/restore/source.h"
#include "cli/restore/take_over.h"
#include "cli/view/backup_source.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "io/files.h"
#include "run/archive/archive.h"
#include "run/archive/retention.h"
#include "run/backup/backup_place.h"
#include "run/provision/scratch_server.h"

enum {
	ATTEMPTS = 3,
	REPAIR_MS = 90000, /* until a replica's monitor has dropped an errant transaction that changes no data */
	RATE_MAX = 1 << 20,
};

/* Returns the directory for a temporary copy of the data. The archive is not used, because the server's user may have no access there. */
static const char *scratch_place(void)
{
	const char *place = getenv("TMPDIR");
	return place && *place ? place : "/var/tmp";
}

/* --- Into the archive --- */

/* Opens the database's archive, waits up to 15 s for the archiver, and fails unless the primary keeps the newest history up to date. Only
 * then does a new backup belong to that history. */
static int history_find(const struct database *database, struct archive *archive, struct error *err)
{
	const struct node_view *primary = database_primary(database);
	bool behind;
	if (source_open(&(struct request){0}, database, UINT64_MAX, archive, &behind, err))
		return -1;
	/* An archive without an owner may be kept up to date by another cluster. */
	if (!behind && (archive->owner.cluster || (primary && primary->archiver_ok == TRI_YES)))
		return 0;
	error_set(err, OCF_ERR_GENERIC, "%s",
		  !primary				       ? "there is no primary, so the archive stands still"
		  : primary->trouble_id == REASON_ARCHIVE_LATE ? primary->trouble
							       : "the primary does not write to this archive now");
	return error_remedy(err, "For a backup without the archive: systole backup FILE");
}

static struct gtid_set *position_parse(const char *position)
{
	return gtid_set_parse(strchr(position, ':') ? GTID_FLAVOUR_MYSQL : GTID_FLAVOUR_MARIADB, position);
}

/* Renames a backup, taken at the GTIDs `position`, into the newest history, and wakes the archiver, for which it may first wait 15 s.
 * Refuses unless that history has history_number and begins by `position`. Its name is the present time, so all that it holds is older. */
static int backup_store(const struct database *database, uint64_t history_number, const char *file, const char *position, struct error *err)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	uint64_t ended_s = clock_wall_s();
	bool behind;
	if (source_open(&(struct request){0}, database, UINT64_MAX, &archive, &behind, err))
		return -1;
	const struct archive_history *history = archive_newest(&archive);
	_cleanup_gtid_ struct gtid_set *taken = position_parse(position),
				       *start = history ? gtid_set_parse(gtid_set_flavour(taken), history->start) : NULL;
	if (!history || history->number != history_number || !gtid_set_reaches(taken, start))
		return error_set(err, OCF_ERR_GENERIC, "its data is older than the newest history of the archive. Take another one");
	_cleanup_free_ char *path = archive_backup_path(history, ended_s);
	if (!file_claim(file, path))
		return error_set(err, OCF_ERR_GENERIC, "%s cannot be renamed to %s", file, path);
	job_say("The backup is %s.", path);
	/* The primary hears of it. */
	(void)archive_put_text(archive.dir, ARCHIVE_HURRY, "", NULL);
	return 0;
}

static int old_remove(const struct job_step *step)
{
	const struct database *database = step->job->database;
	struct error *err = &step->job->err;
	step->job->failure = "The backup is complete, but nothing old was removed";
	_cleanup_(archive_clear) struct archive archive = {0};
	_cleanup_(config_clear) struct config config = {0};
	uint64_t removed;
	if (config_load(database->parameters, &config, err) || dir_sync_all(config.archive, err) ||
	    archive_open(config.archive, database->name, &archive, err) || source_check(database, &archive, err) ||
	    retention_apply(&archive, config.backups_kept, &removed, err))
		return -1;
	if (!archive.owner.cluster)
		job_say("Nothing old is removed until the primary is upgraded, and has given the archive its identity.");
	else if (archive.count && archive.histories[0].number < archive.owned_from)
		job_say("The histories before %llu are not known to be of this database, so they never expire.",
			(unsigned long long)archive.owned_from);
	if (removed)
		job_say("Removed %llu older backup%s, and the binary logs before the oldest that is kept (backups_kept=%llu).",
			(unsigned long long)removed, removed == 1 ? "" : "s", (unsigned long long)config.backups_kept);
	return 0;
}

/* Asks the servers anew, and tells whether the primary is known to lack `position` and under two nodes, *ret_holders, have it. */
static bool is_errant(struct database *database, const char *position, size_t *ret_holders)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_gtid_ struct gtid_set *taken = position_parse(position);
	for (size_t i = 0; i < database->count; i++)
		gtid_set_freep(&database->nodes[i].published.position);
	positions_gather(database);
	*ret_holders = 0;
	for (size_t i = 0; i < database->count; i++)
		*ret_holders += gtid_set_contains(database->nodes[i].published.position, taken);
	return *ret_holders < 2 && primary && primary->published.position && !gtid_set_contains(primary->published.position, taken);
}

/* Takes a backup, up to three times: one with an errant transaction is deleted, and it fails unless the replica drops that in 90 s. MariaDB
 * writes one when a MEMORY table is first opened, and a restore would skip the primary's transaction with that number. */
static int backup_of_history(struct job *job, const char *file, char **position)
{
	size_t holders = 0;
	for (int attempt = 1; attempt <= ATTEMPTS && !holders; attempt++) {
		int rc = backup_take(job, file, scratch_place(), position);
		if (rc || !is_errant(job->database, *position, &holders))
			return rc;
		(void)file_remove(file, NULL);
		job_say("That backup has an errant transaction. Waiting until its replica has dropped it ...");
		for (struct wait wait = {.limit_ms = REPAIR_MS}; holders && wait_more(&wait);)
			(void)is_errant(job->database, *position, &holders);
	}
	return job_fail(job, "the replica is at %.300s, which the primary lacks. To see why: systole why", *position);
}

int backup_into_archive(const struct job_step *step)
{
	struct job *job = step->job;
	_cleanup_(archive_clear) struct archive archive = {0};
	if (history_find(job->database, &archive, &job->err))
		return -1;
	_cleanup_free_ char *position = NULL, *file = str_printf("%s/new-from-%s", archive.dir, local_node_name());
	(void)file_remove(file, NULL);
	if (backup_of_history(job, file, &position))
		return -1;
	int rc = backup_store(job->database, archive_newest(&archive)->number, file, position, &job->err);
	if (rc)
		(void)file_remove(file, NULL);
	return rc;
}

/* --- The command --- */

static int backup_into_file(const struct job_step *step)
{
	_cleanup_free_ char *position = NULL;
	return backup_take(step->job, step->job->request->file, NULL, &position);
}

/* Restores the backup in a temporary directory, checks its tables, and removes it. Refuses without room, or during a backup here. */
static int trial_restore(const struct job_step *step)
{
	struct restoring *restoring = step->data;
	struct context *ctx = restoring->ctx;
	struct error *err = &step->job->err;
	int lock = -1;
	if (proc_lock(ctx->backup_lock, &lock, err))
		return error_wrap(err, "a backup is being taken here");
	bool fits = restoring_fits(restoring, scratch_place(), err) == 0;
	_cleanup_free_ char *dir = fits ? backup_place_make(ctx, scratch_place(), restoring->uid, restoring->gid, err) : NULL,
			    *data = dir ? str_printf("%s/" SCRATCH_DATA, dir) : NULL;
	int rc = !data || dir_make(data, 0700, restoring->uid, restoring->gid, err) ? -1 : restoring_make(restoring, data, err);
	(void)backup_place_remove(ctx, NULL);
	close(lock);
	return rc;
}

static int backup_verify(struct job *job)
{
	_cleanup_(restoring_clear) struct restoring restoring = {.replay.checks = true};
	job->failure = "Not verified";
	job_leaves(job, "The next backup or verification on this node removes the temporary copy.");
	job_add(job, trial_restore, &restoring, NULL, "Restore the backup in %s, check all tables, and remove that copy", scratch_place());
	if (restoring_open(&restoring, job) || job_run(job))
		return -1;
	restoring_end_print(&restoring);
	return job_say("Verified: a server runs on it, and CHECK TABLE finds nothing wrong with its %llu tables.",
		       (unsigned long long)restoring.replay.tables);
}

static int backup_job(struct job *job)
{
	const struct request *request = job->request;
	job->errors = stderr;
	job->failure = request->take_over ? NULL : "There is no backup";
	if (job_begin(job, request->take_over ? JOB_LOCKS : JOB_SILENT))
		return -1;
	if (request->verify)
		return backup_verify(job);
	if (!request->file && !source_directory(job->database)) {
		job_fail(job,
			 "Which file? Give its name, or - for standard output. Without one, the resource needs the parameter archive.");
		return job_misused(job);
	}
	job_leaves(job, "There is no new backup. " JOB_AGAIN);
	if (request->take_over && take_over_add(job))
		return -1;
	job_add(job, request->file ? backup_into_file : backup_into_archive, NULL, NULL, "Take a backup into %s",
		request->file ? request->file : source_directory(job->database));
	job_leaves(job, "The backup is complete. The next one removes what is old.");
	if (!request->file && !request->take_over)
		job_add(job, old_remove, NULL, NULL, "Remove the backups beyond backups_kept, and the binary logs before them");
	return job_run(job);
}

/* Backs up each selected database that has an archive, unless another node is the best donor: the timer fires on all nodes. */
static int backups_scheduled(const struct request *request)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	struct request one = *request;
	int status = 0;
	if (request_gather(request, &overview))
		return 2;
	for (size_t i = 0; i < overview.count; i++) {
		const struct database *database = &overview.databases[i];
		const struct node_view *source = backup_source_choose(database, NULL);
		one.database = database->name;
		if (!request_selects(request, database))
			continue;
		if (!source_directory(database))
			printf("%s has no archive, so no backup is taken.\n", database->name);
		else if (source && !node_is_here(source->name))
			printf("%s takes the backup of %s.\n", source->name, database->name);
		else
			status |= job_main(&one, backup_job);
	}
	return status ? 1 : 0;
}

int backup_command(const struct request *request)
{
	if (!request->rate || parse_u64(request->rate, 1, RATE_MAX, &(uint64_t){0}))
		return request->scheduled ? backups_scheduled(request) : job_main(request, backup_job);
	fputs("--rate takes megabytes per second, a number from 1 on.\n", stderr);
	return 2;
}
