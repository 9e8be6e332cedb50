#include "cli/restore/restore_cluster.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/restore/backups.h"
#include "cli/restore/restoring.h"
#include "cli/restore/source.h"
#include "cli/setup/setup_nodes.h"
#include "cli/term/prompt.h"
#include "cli/upkeep/job.h"
#include "cli/view/judge.h"
#include "core/binlog/gtid.h"
#include "core/config/options.h"
#include "core/facts/record.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/archive/archive.h"
#include "run/backup/backup.h"
#include "run/node/context.h"
#include "run/node/parameters.h"
#include "run/provision/files.h"
#include "run/server/datadir.h"

#define ACTION_MS 3600000 /* Pacemaker has its own limits for a stop and a start */
#define START_MS 300000
#define TARGET_ROLE "crm_resource --resource %s --meta --set-parameter target-role --parameter-value %s"

/* --- On each node --- */

/* A copy that waits to be put in place would become the data at the next start. */
static int data_empty(struct context *ctx, struct error *err)
{
	int lock = -1;
	ctx->deadline_ms = clock_now_ms() + START_MS;
	if (datadir_lock(ctx, &lock, err))
		return -1;
	int rc = backup_leftovers_keep(ctx, err) || copy_dir_remove(ctx, err) ? -1 : 0;
	close(lock);
	if (rc)
		return -1;
	return dir_is_empty(ctx->config.datadir) == PRESENCE_YES ? file_remove(ctx->filling_marker, err)
								 : datadir_set_aside(ctx, OWN_DAMAGED, err);
}

static int empty_if_agreed(struct context *ctx, const struct request *request, const struct database *database, struct error *err)
{
	const struct node_view *here = database_node(database, ctx->config.instance.node);
	if (here && !here->stopped)
		return error_set(err, OCF_ERR_GENERIC, "%s runs on this node. First: pcs node standby %s --wait", database->name,
				 here->name);
	job_say("The data of this node is moved to %s/" OWN_DAMAGED "/TIME, where it stays until you remove it.", ctx->config.datadir);
	return request->dry_run || !prompt_confirm(request->yes) ? -1 : data_empty(ctx, err);
}

int restore_empty(const struct request *request, struct overview *overview)
{
	const struct database *database = chosen(request, overview);
	struct context ctx;
	struct error err = {0};
	if (!database)
		return 2;
	char **env = environment_make(database);
	int rc = parameters_open(&ctx, env, &err);
	cluster_close();
	if (rc == 0) {
		rc = empty_if_agreed(&ctx, request, database, &err);
		context_close(&ctx);
	}
	environment_clear(env);
	if (rc == 0)
		puts("The data directory is empty.");
	return rc && *err.sentence ? failure_print("Refused", &err) : rc && !request->dry_run;
}

/* --- All of them --- */

/* A node that came back with its data would undo the restore. */
static int nodes_check(struct job *job, const char *here)
{
	const struct database *database = job->database;
	const struct node_view *own = database_node(database, here);
	if (!own || own->standby || own->non_voting || database->adopting || (database->pinned_to && !str_equal(database->pinned_to, here)))
		return error_set(&job->err, OCF_ERR_GENERIC, "this node could not become the primary: run this on another one");
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		if (!node->online)
			return error_set(
			    &job->err, OCF_ERR_GENERIC,
			    "%s is off, and would bring its data back. Start it. If it is gone: pcs cluster node remove %s --force",
			    node->name, node->name);
		if (node != own && (job_reaches(job, node->name) || job_knows(job, node->name, "backups")))
			return -1;
	}
	return 0;
}

/* With durability=majority the first commit of a primary waits for a replica, and no copy of files ends while a commit waits.
 * MariaDB's dump would, but it cannot carry a prepared XA transaction. */
static bool others_need_data(const struct context *ctx)
{
	return ctx->config.durability == DURABILITY_MAJORITY;
}

/* Tells whether the parameter archive names a directory that this cluster may not write to. */
static bool archive_is_foreign(const struct database *database, struct error *why)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	const char *dir = source_directory(database);
	return dir && archive_open(dir, database->name, &archive, NULL) == 0 && archive.count && source_check(database, &archive, why);
}

static char *plan_of(const struct context *ctx, bool archives)
{
	return str_printf("ALL NODES go back to that. Clients lose what was written later.\n"
			  "  1. The data is restored on this node, while the database keeps running.\n"
			  "  2. The database is stopped on all nodes.\n"
			  "  3. Their data is moved to %s/" OWN_DAMAGED ", and stays there.\n"
			  "  4. %s %s.\n%s",
			  ctx->config.datadir, ctx->config.instance.node,
			  others_need_data(ctx) ? "copies the data to the other nodes, and all are started"
						: "becomes the primary, and the other nodes are provisioned from it",
			  archives ? "  5. A new history begins in the archive, with a backup. Nothing is removed there.\n" : "");
}

/* All that the old history has is to be in the archive: somebody may want that back, too. */
static int all_stop(struct job *job, const struct words *nodes)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	struct error ignored;
	bool behind;
	job_look(job);
	(void)source_open(&(struct request){0}, job->database, UINT64_MAX, &archive, &behind, &ignored);
	job_say("Stopping the database ...");
	if (job_do(job, TARGET_ROLE, job->database->clone, "Stopped"))
		return -1;
	for (size_t i = 0; i < nodes->count; i++)
		if (job_await(job, nodes->items[i], job_stopped, ACTION_MS))
			return -1;
	/* Without it the next primary finds out by itself, later. */
	if (archive_newest(&archive))
		(void)archive_put_text(archive_newest(&archive)->dir, HISTORY_ENDED, "", NULL);
	return 0;
}

/* What goes wrong here, the other node sees as a torn backup. */
static void prepared_send(void *data)
{
	struct restoring *restoring = data;
	_cleanup_free_ char *position = gtid_set_format(restoring->plan.to);
	struct error ignored;
	int pipe = open(restoring->ctx.restore_dir, O_WRONLY | O_CLOEXEC);
	if (pipe >= 0)
		(void)backup_of_prepared(&restoring->ctx, restoring->about, position, pipe, &ignored);
}

static int node_seed(struct job *job, struct restoring *restoring, const char *node)
{
	const struct context *ctx = &restoring->ctx;
	_cleanup_free_ char *script = str_printf("ssh -o BatchMode=yes root@%s systole restore - --database %s < %s > /dev/null", node,
						 job->database->name, ctx->restore_dir);
	job_say("Copying the data to %s ...", node);
	if (mkfifo(ctx->restore_dir, 0600))
		return error_set(&job->err, OCF_ERR_GENERIC, "cannot make %s: %s", ctx->restore_dir, strerror(errno));
	int rc = proc_later(prepared_send, restoring, &job->err) ? -1 : node_run_long(ctx->config.instance.node, script, &job->err);
	(void)file_remove(ctx->restore_dir, NULL);
	return rc;
}

static int all_replace(struct job *job, struct restoring *restoring, const struct words *nodes)
{
	struct context *ctx = &restoring->ctx;
	_cleanup_free_ char *script = str_printf("systole restore --empty --yes --database %s", job->database->name);
	int lock = -1;
	for (size_t i = 0; i < nodes->count; i++) {
		const char *node = nodes->items[i];
		if (!str_equal(node, ctx->config.instance.node) &&
		    (node_run(node, script, NULL, &job->err) || (others_need_data(ctx) && node_seed(job, restoring, node))))
			return -1;
	}
	if (data_empty(ctx, &job->err) || datadir_lock(ctx, &lock, &job->err))
		return -1;
	int rc = backup_adopt(ctx, &job->err);
	close(lock);
	return rc;
}

static char *has_primary(const struct job *job, const struct node_view *node)
{
	return database_primary(job->database) ? NULL : node->failure ? str_dup(node->failure) : str_dup("it is starting");
}

static char *has_said_empty(const struct job *job, const struct node_view *node)
{
	return database_primary(job->database) || (!node->stopped && node->published.data == TRI_NO) ? NULL : str_dup("it is starting");
}

/* Writes that only the last primary had are among those that were left on purpose. */
static int primary_await(struct job *job, const char *here)
{
	const struct record record = job->database->record;
	job_say("Starting the database ...");
	if (job_do(job, TARGET_ROLE, job->database->clone, "Started"))
		return -1;
	if (record.mode == RECORD_ALONE && !str_equal(record.primary, here) && database_node(job->database, record.primary) &&
	    (job_await(job, record.primary, has_said_empty, START_MS) ||
	     (!database_primary(job->database) &&
	      job_do(job, "systole give-up %s --yes --database %s", record.primary, job->database->name))))
		return -1;
	return job_await(job, here, has_primary, START_MS);
}

static char *is_provisioned(const struct job *job, const struct node_view *node)
{
	return node->standby || (node->why_not_allowed && node->stopped) ? NULL : job_in_sync(job, node);
}

static char *has_identity(const struct job *job, const struct node_view *node)
{
	const struct node_view *primary = database_primary(job->database);
	(void)node;
	return primary && primary->published.accept_data != TRI_YES ? NULL : str_dup("the cluster takes the identity of the restored data");
}

static int all_start(struct job *job, const char *here, const struct words *nodes)
{
	if (primary_await(job, here))
		return -1;
	job_say("%s is the primary. If you interrupt this command now, only the backup is left out.",
		database_primary(job->database)->name);
	for (size_t i = 0; i < nodes->count; i++)
		if (job_await(job, nodes->items[i], is_provisioned, START_MS))
			return -1;
	return job_await(job, here, has_identity, START_MS);
}

static int cluster_restore(struct job *job)
{
	_cleanup_(restoring_clear) struct restoring restoring = {.replay.accounts = true};
	_cleanup_(words_clear) struct words nodes = {0};
	struct context *ctx = &restoring.ctx;
	if (restoring_open(&restoring, job->request, job->database, &job->err) || nodes_check(job, ctx->config.instance.node) ||
	    restoring_fits(&restoring, ctx->config.datadir, &job->err))
		return -1;
	for (size_t i = 0; i < job->database->count; i++)
		words_add_one(&nodes, job->database->nodes[i].name);
	struct error why;
	bool archives = source_directory(job->database) && !archive_is_foreign(job->database, &why);
	_cleanup_free_ char *plan = plan_of(ctx, archives);
	if (!job_agreed(job, plan) || backup_prepare(ctx, restoring_make, &restoring, &job->err) || all_stop(job, &nodes) ||
	    all_replace(job, &restoring, &nodes))
		return -1;
	restoring_end_print(&restoring);
	if (all_start(job, ctx->config.instance.node, &nodes) == 0 && (!archives || backup_into_archive(NULL, job->database) == 0)) {
		if (!archives && archive_is_foreign(job->database, &why))
			job_say("Nothing is archived: %s", why.sentence);
		job_say("Done: the cluster is restored.");
		return 0;
	}
	/* To run it again would only lose what clients have written since. */
	job_say("The data is restored, but the last steps are not done%s%s", *job->err.sentence ? ": " : ".", job->err.sentence);
	job_say("When `systole` shows all nodes in sync, take a backup.");
	job->err = (struct error){0};
	return -1;
}

int restore_cluster(const struct request *request, struct overview *overview)
{
	return job_run_without_primary(request, overview, cluster_restore);
}
