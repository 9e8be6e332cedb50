#include "cli/restore/backups.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/backup.h"
#include "cli/query/gather.h"
#include "cli/restore/restoring.h"
#include "cli/restore/source.h"
#include "cli/restore/take_over.h"
#include "cli/setup/setup_nodes.h"
#include "cli/upkeep/job.h"
#include "cli/view/backup_source.h"
#include "cli/view/judge.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "run/archive/archive.h"
#include "run/archive/retention.h"
#include "run/backup/backup_place.h"
#include "run/provision/scratch_server.h"

#define NO_BACKUP "There is no backup"
enum {
	ATTEMPTS = 3,
	REPAIR_MS = 90000, /* until a replica's monitor has dropped an errant transaction that changes no data */
	LOOK_MS = 1000,
};

/* For a second copy of the data: the archive may be a mount on which the server's user can have no directory. */
static const char *scratch_place(void)
{
	const char *place = getenv("TMPDIR");
	return place && *place ? place : "/var/tmp";
}

/* --- Into the archive --- */

/* Only a history that the primary goes on with is one that today's data belongs to. */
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

/* The name says when it was complete: all that it holds is older. */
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

static int old_remove(const struct database *database, struct error *err)
{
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

/* Asks the servers anew, and tells whether a backup's position has a transaction that only its own replica has written. */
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

/* Takes a backup at a position of the primary's history. A MariaDB replica writes a GTID of its own when a MEMORY table is first opened.
 * A restore from there would skip the primary's transaction with that number. */
static int backup_of_history(const char *rate, struct database *database, const char *file, char **position)
{
	struct error err = {0};
	size_t holders;
	for (int attempt = 1;; attempt++) {
		str_set(position, NULL);
		int status = backup(database, file, scratch_place(), rate, position);
		if (status || !is_errant(database, *position, &holders))
			return status;
		(void)file_remove(file, NULL);
		job_say("That backup has an errant transaction. Waiting until its replica has dropped it ...");
		for (uint64_t end_ms = clock_now_ms() + REPAIR_MS; holders && clock_left_ms(end_ms); clock_pause_ms(LOOK_MS))
			(void)is_errant(database, *position, &holders);
		if (holders || attempt == ATTEMPTS)
			break;
	}
	error_set(&err, OCF_ERR_GENERIC, "the replica is at %.300s, which the primary lacks. To see why: systole why", *position);
	return failure_print(NO_BACKUP, &err);
}

int backup_into_archive(const char *rate, struct database *database)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	_cleanup_free_ char *position = NULL;
	struct error err = {0};
	char host[256] = "";
	if (history_find(database, &archive, &err))
		return failure_print(NO_BACKUP, &err);
	(void)gethostname(host, sizeof(host) - 1);
	_cleanup_free_ char *file = str_printf("%s/new-from-%s", archive.dir, host);
	(void)file_remove(file, NULL);
	int status = backup_of_history(rate, database, file, &position);
	if (status)
		return status;
	if (backup_store(database, archive_newest(&archive)->number, file, position, &err)) {
		(void)file_remove(file, NULL);
		return failure_print(NO_BACKUP, &err);
	}
	return 0;
}

static int backup_and_expire(const struct request *request, struct database *database)
{
	struct error err = {0};
	int status = backup_into_archive(request->rate, database);
	if (status)
		return status;
	return old_remove(database, &err) ? failure_print("The backup is complete, but nothing old was removed", &err) : 0;
}

/* All nodes see the same, and come to the same one. */
static int backups_scheduled(const struct request *request, struct overview *overview)
{
	int status = 0;
	for (size_t i = 0; i < overview->count; i++) {
		struct database *database = &overview->databases[i];
		if (request->database && !str_equal(database->name, request->database) && !str_equal(database->clone, request->database))
			continue;
		const struct node_view *source = backup_source_choose(database, NULL);
		if (!source_directory(database))
			printf("%s has no archive, so no backup is taken.\n", database->name);
		else if (source && !node_is_here(source->name))
			printf("%s takes the backup of %s.\n", source->name, database->name);
		else
			status |= backup_and_expire(request, database);
	}
	return status ? 1 : 0;
}

/* --- Trying one --- */

static int verify(struct restoring *restoring, struct error *err)
{
	struct context *ctx = &restoring->ctx;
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

static int backup_verify(const struct request *request, const struct database *database)
{
	_cleanup_(restoring_clear) struct restoring restoring = {.replay.checks = true};
	struct error err = {0};
	if (restoring_open(&restoring, request, database, &err) || verify(&restoring, &err))
		return failure_print("Not verified", &err);
	restoring_end_print(&restoring);
	job_say("Verified: a server runs on it, and CHECK TABLE finds nothing wrong with its %llu tables.",
		(unsigned long long)restoring.replay.tables);
	return 0;
}

int backup_command(const struct request *request, struct overview *overview)
{
	if ((request->scheduled && (request->node || request->verify)) || (request->from && !request->verify)) {
		fputs("--scheduled takes no FILE and no --verify, and --from is for --verify. See: systole backup --help\n", stderr);
		return 2;
	}
	if (request->take_over && (request->node || request->verify || request->scheduled)) {
		fputs("--take-over is for the directory of the parameter archive, and takes no FILE, --verify or --scheduled.\n", stderr);
		return 2;
	}
	if (request->scheduled)
		return backups_scheduled(request, overview);
	struct database *database = chosen(request, overview);
	if (!database)
		return 2;
	if (request->verify)
		return backup_verify(request, database);
	if (request->node)
		return backup(database, request->node, NULL, request->rate, NULL);
	if (source_directory(database) && request->take_over)
		return archive_take_over(request, database) ? 1 : backup_into_archive(request->rate, database);
	if (source_directory(database))
		return backup_and_expire(request, database);
	fputs("Which file? Give its name, or - for standard output. Without one, the resource needs the parameter archive.\n", stderr);
	return 2;
}
