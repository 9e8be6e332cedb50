#include "cli/restore/choice.h"

#include <string.h>

#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "run/archive/archive_backups.h"
#include "run/storage/storage.h"

/* Parses the GTID of exactly one transaction, or returns NULL. On MariaDB the result stands for all transactions up to that one. */
static struct gtid_set *transaction_parse(enum gtid_flavour flavour, const char *text)
{
	struct gtid_set *one = strchr(text, ',') ? nullptr : gtid_set_parse(flavour, text);
	if (one && !gtid_set_empty(one) && (flavour == GTID_FLAVOUR_MARIADB || gtid_set_count(one) == 1))
		return one;
	gtid_set_free(one);
	return nullptr;
}

static int time_take(const char *typed, uint64_t *ret_s, struct error *err)
{
	if (moment_parse(typed, clock_wall_s(), ret_s, err))
		return -1;
	job_say("The time is understood as %s. Transactions from that second on are left out.", moment_format(*ret_s).text);
	return *ret_s > clock_wall_s() + 1 ? error_set(err, OCF_ERR_ARGS, "that time is in the future. For all there is, use --latest") : 0;
}

static void plan_print(const struct plan *plan, bool behind)
{
	job_say("From history %llu of the archive: the backup of %s, and %llu transactions after it (%llu MB to read).",
		(unsigned long long)plan->history->number, moment_format(plan->backup_s).text, (unsigned long long)plan->count,
		(unsigned long long)(plan->bytes >> 20));
	if (*plan->next.gtid)
		job_say("The first transaction that is left out is %s, of %s.", plan->next.gtid, moment_format(plan->next.time_s).text);
	else if (plan->cut_short)
		job_say("The last pieces of this history are missing. If the directory is a copy, it was not copied to its end.");
	else if (behind)
		job_say("This history has everything up to %s.", moment_format(plan->history->until_s).text);
}

/* Reads the request's moment into restoring->target, and opens the archive. */
static int target_take(struct restoring *restoring, const struct request *request, struct error *err)
{
	enum gtid_flavour flavour = restoring->ctx->dialect->from.flavour;
	struct target *target = &restoring->target;
	target->before = restoring->before = request->before ? transaction_parse(flavour, request->before) : nullptr;
	target->attempts = &restoring->attempts;
	target->verifies = request->dry_run || request->old_data;
	if (request->before && !target->before)
		return error_set(err, OCF_ERR_ARGS, "--before takes the GTID of one transaction, such as %s. To look for it: systole find",
				 flavour == GTID_FLAVOUR_MARIADB ? "0-1-42" : "UUID:42");
	if (source_history(request, &target->history, err) || (request->until && time_take(request->until, &target->until_s, err)) ||
	    (request->backup && moment_parse(request->backup, clock_wall_s(), &target->backup_s, err)))
		return -1;
	return source_open(request, restoring->job->database, target->until_s ? target->until_s : UINT64_MAX, &restoring->archive,
			   &restoring->behind, err);
}

/* Refuses a backup of another database, unless FILE or --from names it and it goes into no node that would follow a primary. Then, and for
 * a backup without an identity, it only prints a warning. */
static int identity_judge(const struct restoring *restoring, const struct request *request, const struct database *database,
			  struct error *err)
{
	const struct archive *archive = &restoring->archive;
	bool owned = restoring->plan.history && restoring->plan.history->number >= archive->owned_from;
	bool seeds = !request->directory && !request->cluster && !request->table && !restoring->replay.checks && database_primary(database);
	unsigned long long own = source_identity(database).database, its = restoring->input.about.identity;
	if (!its && owned)
		its = archive->owner.database;
	if (!its && own)
		job_say("The backup has no identity, because an older version took it. Check that it is of the right database.");
	if (!identity_conflicts(its, own))
		return 0;
	_cleanup_free_ char *both =
	    str_printf("backup is of another database, " IDENTITY_FORMAT ", and this cluster has database " IDENTITY_FORMAT, its, own);
	if (seeds || (!request->file && !request->from))
		return error_set(err, OCF_ERR_ARGS, "the %s. To restore it all the same, %s", both,
				 seeds ? "add --to DIRECTORY or --cluster" : "name the archive with --from");
	job_say("The %s.", both);
	return 0;
}

int choice_open(struct restoring *restoring, struct error *err)
{
	const struct request *request = restoring->job->request;
	const struct plan *plan = &restoring->plan;
	_cleanup_free_ char *path = plan->history ? archive_backup_path(plan->history, plan->backup_s) : str_dup(request->file);
	if (backup_input_open(&restoring->input, restoring->ctx, path, plan->history, err) ||
	    identity_judge(restoring, request, restoring->job->database, err))
		return -1;
	bool checks = request->dry_run || (request->old_data && !str_equal(path, "-"));
	return checks ? backup_input_read(&restoring->input, restoring->ctx, nullptr, nullptr, err) : 0;
}

bool choice_replace(struct restoring *restoring, const struct error *why)
{
	const struct request *request = restoring->job->request;
	struct plan plan;
	if (request->file || request->backup || restoring->replay.checks || storage_check(nullptr))
		return false;
	for (size_t tried = 0; tried < restoring->attempts.count;) {
		tried = restoring->attempts.count;
		if (plan_make(&restoring->archive, &restoring->target, &plan, &(struct error){0}))
			continue;
		job_say("That has failed: %s. Another backup is tried.", why->sentence);
		plan_clear(&restoring->plan);
		restoring->plan = plan;
		plan_print(&plan, restoring->behind);
		return true;
	}
	return false;
}

int choice_make(struct restoring *restoring, struct error *err)
{
	if (target_take(restoring, restoring->job->request, err))
		return -1;
	restoring->archive_at_fault = plan_make(&restoring->archive, &restoring->target, &restoring->plan, err) != 0;
	restoring->behind |= restoring->attempts.history != archive_newest(&restoring->archive);
	if (restoring->archive_at_fault)
		return choice_replace(restoring, err) ? 0 : -1;
	plan_print(&restoring->plan, restoring->behind);
	return 0;
}
