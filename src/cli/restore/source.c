#include "cli/restore/source.h"

#include "base/parse.h"
#include "cli/job/local_node.h"
#include "cli/job/wait.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "run/archive/owner.h"
#include "run/node/context.h"
#include "run/node/local.h"
#include "run/node/parameters.h"

enum {
	ROUND_MS = 15000,
	LOOK_MS = 250,
};

const char *source_directory(const struct database *database)
{
	const char *dir = env_get(database->parameters, "OCF_RESKEY_archive");
	return str_empty(dir) ? NULL : dir;
}

/* What this node has stored. */
struct stored {
	struct identity identity;
	bool used_archive;
};

static struct stored stored_read(const struct database *database)
{
	char **env = environment_make(database);
	struct stored stored = {0};
	struct local_state local;
	struct context ctx;
	struct error ignored;
	if (parameters_open(&ctx, env, &ignored) == 0) {
		if (local_read(&ctx, &local, &ignored) == 0)
			stored = (struct stored){local.identity, owner_was_here(&ctx)};
		context_close(&ctx);
	}
	cluster_close();
	environment_clear(env);
	return stored;
}

struct identity source_identity(const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	if (primary && primary->published.identity.cluster)
		return primary->published.identity;
	for (size_t i = 0; i < database->count; i++)
		if (database->nodes[i].published.identity.cluster && !database->nodes[i].stopped)
			return database->nodes[i].published.identity;
	return stored_read(database).identity;
}

int source_check(const struct database *database, const struct archive *archive, struct error *err)
{
	const struct identity own = source_identity(database);
	if (!own.cluster && !archive->owner.cluster && stored_read(database).used_archive)
		return 0;
	int rc = owner_check(archive, &own, err);
	return rc && !own.cluster ? error_remedy(err, "To read it all the same, name it with --from") : rc;
}

static bool is_complete(const struct archive *archive, uint64_t needed_s)
{
	const struct archive_history *newest = archive_newest(archive);
	return newest && newest->until_s >= needed_s;
}

int source_open(const struct request *request, const struct database *database, uint64_t needed_s, struct archive *ret, bool *ret_behind,
		struct error *err)
{
	const char *dir = request->from ? request->from : source_directory(database);
	bool grows = !request->from && database_primary(database);
	uint64_t next_s = clock_wall_s() + 1;
	if (!dir)
		return error_set(err, OCF_ERR_CONFIGURED, "%s has no archive. To keep one: pcs resource update %s archive=DIRECTORY",
				 database->name, database->name);
	/* Also where there is none yet: the primary may be about to begin it, or to claim it. */
	for (struct wait wait = {ROUND_MS, LOOK_MS, clock_now_ms()};;) {
		struct error failed = {0};
		int rc = archive_open(dir, request->from ? NULL : database->name, ret, &failed);
		if (rc == 0 && !request->from && (rc = source_check(database, ret, &failed))) {
			grows = grows && !identity_conflicts(ret->owner.cluster, source_identity(database).cluster);
			archive_clear(ret);
		}
		*ret_behind = rc || !is_complete(ret, needed_s < next_s ? needed_s : next_s);
		if (rc == 0 && *ret_behind && grows && !archive_has(dir, ARCHIVE_HURRY))
			(void)archive_put_text(dir, ARCHIVE_HURRY, "", NULL);
		if (!*ret_behind || !grows || !wait_more(&wait))
			return rc ? error_set(err, failed.code, "%s", failed.sentence) : 0;
		if (rc == 0)
			archive_clear(ret);
	}
}

int source_history(const struct request *request, uint64_t *ret, struct error *err)
{
	*ret = 0;
	return !request->history || parse_u64(request->history, 1, UINT32_MAX, ret)
		   ? 0
		   : error_set(err, OCF_ERR_ARGS, "--history takes a number. To see them: systole backups");
}
