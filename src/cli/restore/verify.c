#include "cli/restore/verify.h"

#include "cli/job/local_node.h"
#include "cli/restore/automatic.h"
#include "cli/restore/restoring.h"
#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/view/judge.h"
#include "core/archive/decide_schedule.h"
#include "io/clock.h"
#include "run/archive/archive_backups.h"
#include "run/archive/spans.h"
#include "run/node/room.h"
#include "run/storage/storage.h"

/* Marks the backup as verified, or as failed for this reason. Only the archive's owner does, and not for a fault of this node. */
static void result_note(const struct restoring *restoring, const char *failure)
{
	const struct job *job = restoring->job;
	const struct attempts *attempts = &restoring->attempts;
	if (!attempts->count || job->request->from || job->request->dry_run || !job->database->count || storage_check(nullptr) ||
	    (failure && (!restoring->archive_at_fault || (restoring->replay.result.lacks_key && !job->request->if_due))))
		return;
	_cleanup_free_ char *measure = restore_measure_format(&restoring->replay.result.measure);
	(void)archive_backup_mark(attempts->history, attempts->backups_s[0], MARK_FAILED, failure, nullptr);
	(void)archive_backup_mark(attempts->history, attempts->backups_s[0], MARK_VERIFIED, failure ? nullptr : measure, nullptr);
	for (size_t i = 0; i < restoring->archive.count; i++)
		spans_record(&restoring->archive.histories[i], true);
	source_hurry(job->database);
}

static int verdict_print(const struct restoring *restoring, int rc)
{
	struct job *job = restoring->job;
	result_note(restoring, rc ? job->err.sentence : nullptr);
	if (rc)
		return -1;
	restoring_end_print(restoring);
	if (restoring->behind && !job->request->from && !job->request->history && database_primary(job->database))
		return job_fail(job, "the backup is sound, but nothing after %s can be restored. To see why: systole status",
				moment_format(restoring->plan.history->until_s).text);
	return job_say("Verified: a server runs on it, and CHECK TABLE finds nothing wrong with its %llu tables.",
		       (unsigned long long)restoring->replay.result.tables);
}

int verify_command(struct job *job)
{
	_cleanup_(restoring_clear) struct restoring restoring = {.replay.checks = true};
	job->failure = "Not verified";
	automatic_await(job);
	job_leaves(job, "The next backup or verification on this node removes the temporary copy.");
	job_add(job, restoring_in_scratch_place, &restoring, nullptr, "Restore the backup in %s, check all tables, and remove that copy",
		scratch_place(job->database));
	return verdict_print(&restoring, restoring_open(&restoring, job) || job_run(job));
}

int verify_if_due(const struct job_step *step)
{
	_cleanup_(restoring_clear) struct restoring restoring = {.replay = {.checks = true, .frugal = true}};
	_cleanup_(archive_clear) struct archive archive = {0};
	bool behind;
	struct job *job = step->job;
	job->failure = "The backup is complete, but not verified";
	if (source_open(job->request, job->database, 0, &archive, &behind, &job->err))
		return error_wrap(&job->err, "the archive cannot be read");
	if (!archive.count || !archive_newest(&archive)->backup_count)
		return 0;
	const struct archive_history *history = archive_newest(&archive);
	if (!decide_verification(archive_newest_marked(history, MARK_VERIFIED), archive_backup_failed(history), clock_wall_s()))
		return 0;
	/* The copy leaves half as much again to production, which may be on the same disk. */
	bool failed = restoring_open(&restoring, job) ||
		      space_check(scratch_place(job->database), restoring_bytes(&restoring, nullptr) / 2 * 3, "an automatic verification",
				  &job->err) ||
		      restoring_in_scratch_place(&(struct job_step){.job = job, .data = &restoring});
	strbuf_clear(&job->advice);
	if (failed && (!restoring.archive_at_fault || !restoring.attempts.count || storage_check(nullptr))) {
		_cleanup_free_ char *why = str_printf("on %.64s, %s", local_node_name(), job->err.sentence);
		if (archive_backup_mark(history, history->backups[history->backup_count - 1], MARK_SKIPPED, why, nullptr))
			return -1;
		source_hurry(job->database);
	}
	return verdict_print(&restoring, failed) ? job_say("Not verified: %s.", job->err.sentence) : 0;
}
