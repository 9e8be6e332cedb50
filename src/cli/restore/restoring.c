#include "cli/restore/restoring.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/job/program.h"
#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/term/progress.h"
#include "cli/view/judge.h"
#include "core/dialect/dialect_text.h"
#include "io/clock.h"
#include "run/backup/backup.h"
#include "run/node/room.h"
#include "run/node/store.h"
#include "run/provision/aside.h"

/* Parses the GTID of exactly one transaction, or returns NULL. On MariaDB the result stands for all transactions up to that one. */
static struct gtid_set *transaction_parse(enum gtid_flavour flavour, const char *text)
{
	struct gtid_set *one = strchr(text, ',') ? NULL : gtid_set_parse(flavour, text);
	if (one && !gtid_set_empty(one) && (flavour == GTID_FLAVOUR_MARIADB || gtid_set_count(one) == 1))
		return one;
	gtid_set_free(one);
	return NULL;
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
	job_say("From history %llu of the archive: the backup of %s, and %llu transactions after it (%llu MB).",
		(unsigned long long)plan->history->number, moment_format(plan->backup_s).text, (unsigned long long)plan->count,
		(unsigned long long)(plan->bytes >> 20));
	if (*plan->next.gtid)
		job_say("The first transaction that is left out is %s, of %s.", plan->next.gtid, moment_format(plan->next.time_s).text);
	else if (plan->cut_short)
		job_say("The last pieces of this history are missing. If the directory is a copy, it was not copied to its end.");
	else if (behind)
		job_say("This history has everything up to %s.", moment_format(plan->history->until_s).text);
}

static int plan_choose(struct restoring *restoring, const struct request *request, const struct database *database, struct error *err)
{
	enum gtid_flavour flavour = restoring->ctx->dialect->from.flavour;
	_cleanup_gtid_ struct gtid_set *before = request->before ? transaction_parse(flavour, request->before) : NULL;
	struct target target = {.before = before};
	bool behind;
	if (request->before && !before)
		return error_set(err, OCF_ERR_ARGS, "--before takes the GTID of one transaction, such as %s. To look for it: systole find",
				 flavour == GTID_FLAVOUR_MARIADB ? "0-1-42" : "UUID:42");
	if (source_history(request, &target.history, err) || (request->until && time_take(request->until, &target.until_s, err)) ||
	    source_open(request, database, target.until_s ? target.until_s : UINT64_MAX, &restoring->archive, &behind, err) ||
	    plan_make(&restoring->archive, &target, &restoring->plan, err))
		return -1;
	plan_print(&restoring->plan, behind || restoring->plan.history != archive_newest(&restoring->archive));
	return 0;
}

static int server_judge(const struct context *ctx, const struct backup *about, struct error *err)
{
	_cleanup_free_ char *out = NULL;
	struct server_version here;
	if (program_run(&(struct program){.argv = WORDS(ctx->config.binary, "--no-defaults", "--version"), .ret_output = &out}, err))
		return -1;
	const struct server_version *from = &about->server;
	if (!server_version_parse(out ? out : "", &here))
		return error_set(err, OCF_ERR_INSTALLED, "%s does not print its version", ctx->config.binary);
	return backup_fits(about, &here)
		   ? 0
		   : error_set(err, OCF_ERR_INSTALLED,
			       "it was taken from %s %u.%u.%u, and here is %s %u.%u.%u, which cannot read it: restore it with the version "
			       "that took it, and upgrade afterwards",
			       from->flavour == GTID_FLAVOUR_MARIADB ? "MariaDB" : "MySQL", from->major, from->minor, from->patch,
			       here.flavour == GTID_FLAVOUR_MARIADB ? "MariaDB" : "MySQL", here.major, here.minor, here.patch);
}

static int input_open(struct restoring *restoring, const char *file, struct error *err)
{
	struct stat st;
	restoring->input = str_equal(file, "-") ? stdin : fopen(file, "re");
	if (!restoring->input)
		return error_set(err, OCF_ERR_ARGS, "%s cannot be read: %s", file, strerror(errno));
	restoring->size = fstat(fileno(restoring->input), &st) == 0 && S_ISREG(st.st_mode) ? (uint64_t)st.st_size : 0;
	return backup_open(fileno(restoring->input), &restoring->about, err) ? -1 : server_judge(restoring->ctx, &restoring->about, err);
}

static int context_take(struct restoring *restoring, struct error *err)
{
	struct context *ctx = restoring->ctx;
	if (context_find_dialect(ctx, err) || data_is_together(ctx, err) ||
	    account_ids(ctx->config.user, ctx->config.group, &restoring->uid, &restoring->gid, err) || store_make(ctx, STORE_BOOT, err))
		return -1;
	restoring->locked = proc_lock(ctx->restore_lock, &restoring->lock, err) == 0;
	/* A backup may be taken here at the same time. */
	str_set(&ctx->backup_count_file, ctx->restore_count_file);
	return restoring->locked ? 0 : error_wrap(err, "another restore is running on this node");
}

/* Refuses a backup of another database, unless FILE or --from names it and it goes into no node that would follow a primary. Then, and for
 * a backup without an identity, it only prints a warning. */
static int identity_judge(const struct restoring *restoring, const struct request *request, const struct database *database,
			  struct error *err)
{
	const struct archive *archive = &restoring->archive;
	bool owned = restoring->plan.history && restoring->plan.history->number >= archive->owned_from;
	bool seeds = !request->directory && !request->cluster && !request->verify && database_primary(database);
	unsigned long long own = source_identity(database).database, its = restoring->about.identity;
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

int restoring_open(struct restoring *restoring, struct job *job)
{
	const struct request *request = job->request;
	const struct database *database = job->database;
	struct error *err = &job->err;
	restoring->ctx = &job->ctx;
	if (job_context(job, true) || context_take(restoring, err) || (!request->file && plan_choose(restoring, request, database, err)))
		return -1;
	_cleanup_free_ char *file =
	    request->file ? str_dup(request->file) : archive_backup_path(restoring->plan.history, restoring->plan.backup_s);
	return input_open(restoring, file, err) ? -1 : identity_judge(restoring, request, database, err);
}

int restoring_fits(const struct restoring *restoring, const char *dir, struct error *err)
{
	return space_check(dir, restoring->size + 2 * restoring->plan.bytes, "the backup", err);
}

static int archive_apply(struct restoring *restoring, const char *data, struct error *err)
{
	struct context *ctx = restoring->ctx;
	struct replay *replay = &restoring->replay;
	replay->plan = &restoring->plan;
	replay->data = data;
	replay->scratch = ctx->restore_dir;
	replay->show = progress_count;
	if (restoring->plan.count && program_verbose)
		job_say("Applying the archive ...");
	(void)store_remove_tree(ctx->restore_dir, NULL);
	int rc = dir_make(ctx->restore_dir, 0700, restoring->uid, restoring->gid, err) ? -1 : replay_run(ctx, replay, err);
	progress_count(NULL, 0, 0);
	(void)store_remove_tree(ctx->restore_dir, NULL);
	return rc;
}

int restoring_make(void *context, const char *data, struct error *err)
{
	struct restoring *restoring = context;
	struct plan *plan = &restoring->plan;
	struct progress progress;
	if (program_verbose)
		job_say("Unpacking the backup ...");
	progress_begin(&progress, restoring->ctx, restoring->size);
	_cleanup_gtid_ struct gtid_set *position = backup_unpack(restoring->ctx, &restoring->about, fileno(restoring->input), data, err);
	progress_end(&progress);
	if (!position)
		return -1;
	if (!plan->history)
		*plan = (struct plan){.from = gtid_set_copy(position), .to = gtid_set_copy(position)};
	if (gtid_set_compare(position, plan->from) != GTID_EQUAL)
		return error_set(err, OCF_ERR_GENERIC, "the backup was replaced meanwhile");
	/* Only a server can tell that the backup has nothing of what is to be left out. */
	bool needs_server = plan->count || *plan->next.gtid || restoring->replay.accounts || restoring->replay.checks;
	return needs_server ? archive_apply(restoring, data, err) : 0;
}

void restoring_end_print(const struct restoring *restoring)
{
	const struct plan *plan = &restoring->plan;
	_cleanup_free_ char *position = gtid_set_format(plan->to);
	if (plan->count)
		job_say("The data ends with transaction %s, of %s.", plan->last.gtid, moment_format(plan->last.time_s).text);
	else
		job_say("The data is that of the backup: %s, as %s had it on %s.", position, restoring->about.node,
			moment_format(restoring->about.taken_s).text);
}

void restoring_clear(struct restoring *restoring)
{
	if (restoring->input && restoring->input != stdin)
		fclose(restoring->input);
	if (restoring->locked)
		close(restoring->lock);
	plan_clear(&restoring->plan);
	archive_clear(&restoring->archive);
}
