#include "run/archive/archiver.h"

#include <stdlib.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/archive/archiver_status.h"
#include "core/archive/decide_archive.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/log.h"
#include "io/proc.h"
#include "run/archive/archive.h"
#include "run/archive/round.h"
#include "run/archive/schedule.h"
#include "run/node/archiver_status.h"
#include "run/node/context.h"
#include "run/node/store.h"

enum {
	POLL_MS = 500,
	RETRY_MS = 2000,
	LAST_TRIES = 3, /* the last round may collide with one of the archiver that it replaces */
	LAST_RETRY_MS = 200,
	LAST_WAIT_MS = 5000,
};

static void process_name(const struct context *ctx)
{
	prctl(PR_SET_NAME, "systole-archive");
	log_open(ctx->config.instance.resource, "archiver", NULL, NULL);
}

/* Tells whether a command has asked for a round since the last call. A remote is not polled, because each request costs. */
static bool is_hurried(const struct context *ctx, char **requests)
{
	_cleanup_free_ char *file = str_printf("%s/" ARCHIVE_HURRY, ctx->config.archive),
			    *attribute = str_printf(ARCHIVE_HURRY_ATTRIBUTE, ctx->config.instance.resource);
	_cleanup_(attr_values_clear) struct attr_values values = {0};
	_cleanup_strbuf_ struct strbuf all = {0};
	if (!path_is_remote(file))
		return unlink(file) == 0;
	if (cluster_attr_query(attribute, &values, clock_now_ms() + RETRY_MS, &(struct error){0})) {
		cluster_close();
		return false;
	}
	for (size_t i = 0; i < values.count; i++)
		strbuf_addf(&all, "%s ", values.items[i].value);
	bool changed = !str_equal(*requests, all.text);
	str_set(requests, all.text);
	return changed;
}

static int archiver_main(void *data)
{
	struct archiver *archiver = data;
	struct context *ctx = archiver->ctx;
	_cleanup_free_ char *requests = NULL;
	process_name(ctx);
	for (uint64_t next_ms = 0; detached_is_current(ctx->archiver_marker); clock_pause_ms(POLL_MS)) {
		bool hurried = archiver->status.primary && archiver->owns && is_hurried(ctx, &requests);
		uint64_t began_ms = clock_now_ms();
		if (!hurried && began_ms < next_ms)
			continue;
		archiver_round(archiver);
		next_ms = began_ms + (archiver->status.failed ? RETRY_MS : archive_within_s(&ctx->config) * 500 - POLL_MS);
		if (detached_is_current(ctx->archiver_marker))
			(void)archiver_status_write(ctx, &archiver->status, NULL);
		if (detached_is_current(ctx->archiver_marker) && archiver->owns && !archiver->status.failed)
			schedule_tend(ctx, archiver->backup_due);
	}
	free(archiver->cursor.key);
	return 0;
}

/* Starts a detached archiver, after closing the context's connections. A stored status is reset only if `purpose` has `changed`: the role,
 * the parameters or the primary's server process. So an archiver that keeps crashing is still reported as late. */
static int archiver_start(struct context *ctx, bool primary, bool changed, const char *purpose, struct error *err)
{
	struct archiver archiver = {.ctx = ctx};
	if (!archiver_status_read(ctx, &archiver.status) || changed)
		archiver.status = (struct archiver_status){.primary = primary,
							   .since_s = clock_wall_s(),
							   .until_s = archiver.status.until_s,
							   .backup_s = archiver.status.backup_s};
	context_disconnect(ctx); /* a connection is not shared with a child */
	cluster_close();
	return store_make(ctx, STORE_LASTING, err) || archiver_status_write(ctx, &archiver.status, err) ||
		       proc_detach(ctx->archiver_marker, ctx->worker_log, archiver_main, &archiver, err) ||
		       store_write(ctx, ctx->archiver_for_file, purpose, err)
		   ? -1
		   : 0;
}

/* Returns how an archiver's stored purpose begins: with the role and, only for a primary, the server's process id. The caller frees. */
static char *purpose_prefix(const struct context *ctx, bool primary)
{
	return str_printf("%d %d ", primary, primary ? (int)ctx->server.pid : 0);
}

void archiver_tend(struct context *ctx, const struct facts *facts, bool primary)
{
	enum archiver_mode mode = decide_archiver_mode(&ctx->config, facts, primary);
	_cleanup_free_ char *before = store_read(ctx->archiver_for_file, 32), *prefix = purpose_prefix(ctx, primary),
			    *purpose = str_printf("%s%u", prefix, ctx->config.checksum);
	struct error err;
	if (mode != ARCHIVER_ON) {
		if (before)
			archiver_end(ctx);
		if (mode == ARCHIVER_OFF && before)
			store_remove(ctx->archiver_status_file);
		return;
	}
	bool changed = !str_equal(before, purpose);
	if ((changed || !detached_runs(ctx->archiver_marker)) && archiver_start(ctx, primary, changed, purpose, &err))
		log_warning("no binary logs are archived: %s", err.sentence);
}

static int last_round_main(void *data)
{
	struct archiver *archiver = data;
	process_name(archiver->ctx);
	archiver_round(archiver);
	for (int tries = 1; archiver->status.failed && tries < LAST_TRIES; tries++) {
		clock_pause_ms(LAST_RETRY_MS);
		archiver_round(archiver);
	}
	free(archiver->cursor.key);
	return 0;
}

void archiver_finish(struct context *ctx, const struct facts *facts)
{
	struct archiver archiver = {
	    .ctx = ctx, .status = {.primary = true, .since_s = clock_wall_s()}, .demoted_at = facts->server.executed};
	struct error err;
	if (!archiver.demoted_at || !demoted_may_archive(&ctx->config, facts))
		return;
	/* A monitor must have seen this very process as the primary: crash recovery commits what no replica has acknowledged. */
	_cleanup_free_ char *purpose = store_read(ctx->archiver_for_file, 32), *prefix = purpose_prefix(ctx, true);
	if (!purpose || !str_starts(purpose, prefix))
		return;
	archiver_end(ctx);
	context_disconnect(ctx);
	cluster_close();
	if (proc_detach(ctx->archiver_marker, ctx->worker_log, last_round_main, &archiver, &err))
		log_warning("the last transactions are not archived: %s", err.sentence);
}

void archiver_await(struct context *ctx)
{
	uint64_t now_ms = clock_now_ms(), spare_ms = ctx->near_ms > now_ms ? (ctx->near_ms - now_ms) / 4 : 0;
	uint64_t until_ms = now_ms + (spare_ms < LAST_WAIT_MS ? spare_ms : LAST_WAIT_MS);
	/* Only the archiver of a last round has no stored purpose. */
	if (ctx->config.instance.notify_promote || path_exists(ctx->archiver_for_file) != PRESENCE_NO)
		return;
	while (detached_runs(ctx->archiver_marker) && clock_now_ms() < until_ms)
		clock_pause_ms(10);
	ctx->patience_ms += clock_now_ms() - now_ms; /* that time is for the server */
	if (detached_runs(ctx->archiver_marker))
		log_warning("the archive is slow, or hangs: it may lack the last transactions until there is a primary again");
}

void archiver_end(const struct context *ctx)
{
	store_remove(ctx->archiver_marker);
	store_remove(ctx->archiver_for_file);
}
