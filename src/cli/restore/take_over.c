#include "cli/restore/take_over.h"

#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/view/judge.h"
#include "core/archive/archiver_status.h"
#include "io/clock.h"
#include "run/archive/archive.h"
#include "run/archive/owner.h"

#define QUIET_LEAST_S 60 /* two rounds of an owner with the default of archive_within */

/* Opens the archive, which the caller clears in any case. Refuses without a primary or an identity, and an archive that another cluster
 * still writes to, or has written for another database. */
static int archive_examine(const struct database *database, const struct identity *own, struct archive *archive, struct error *err)
{
	_cleanup_(config_clear) struct config config = {0};
	if (!database_primary(database) || !own->cluster)
		return error_set(err, OCF_ERR_GENERIC, "%s needs a primary that runs this version of Systole", database->name);
	if (config_load(database->parameters, &config, err) || archive_open(config.archive, database->name, archive, err))
		return -1;
	if (archive->owner.cluster == own->cluster)
		return 0;
	if (identity_conflicts(archive->owner.database, own->database))
		return owner_check(archive, own, err);
	const struct archive_history *newest = archive_newest(archive);
	uint64_t quiet_s = archive_within_s(&config) > QUIET_LEAST_S ? archive_within_s(&config) : QUIET_LEAST_S;
	if (!newest || newest->until_s + quiet_s < clock_wall_s())
		return 0;
	return error_set(err, OCF_ERR_GENERIC,
			 "another cluster is still writing to %.200s, last at %s. If it has stopped, try again in %llu s", archive->dir,
			 moment_format(newest->until_s).text, (unsigned long long)quiet_s);
}

static int owner_replace(const struct job_step *step)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	const struct identity own = source_identity(step->job->database);
	return archive_examine(step->job->database, &own, &archive, &step->job->err) ? -1 : owner_change(&archive, &own, &step->job->err);
}

int take_over_add(struct job *job)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	const struct identity own = source_identity(job->database);
	if (archive_examine(job->database, &own, &archive, &job->err))
		return -1;
	if (archive.owner.cluster == own.cluster)
		return 0;
	job->rules |= JOB_ASKS;
	job_add(job, owner_replace, nullptr, nullptr, "Make this cluster the owner of %s, with a new history", archive.dir);
	return job_say("The cluster that wrote the archive can no longer archive there. Its backups %s. Do not do this on a staging copy.",
		       archive.owner.cluster ? "expire with later backups, by this cluster's backups_kept" : "never expire");
}
