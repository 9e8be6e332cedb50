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
#include "run/node/archiver_status.h"
#include "run/node/context.h"
#include "run/node/store.h"

enum {
	LOOK_MS = 500,
	RETRY_MS = 2000,
};

/* It ends when another has taken its place, and after an upgrade: the next monitor starts the new program's. */
static bool is_in_charge(const struct context *ctx)
{
	struct proc named;
	return proc_marker_read(ctx->archiver_marker, &named, NULL) == 0 && named.pid == getpid() && !proc_is_replaced(&named);
}

static int archiver_main(void *data)
{
	struct archiver *archiver = data;
	const struct context *ctx = archiver->ctx;
	_cleanup_free_ char *hurry = str_printf("%s/" ARCHIVE_HURRY, ctx->config.archive);
	prctl(PR_SET_NAME, "systole-archive");
	log_open(ctx->config.instance.resource, "archiver", NULL, NULL);
	for (uint64_t next_ms = 0; is_in_charge(ctx); clock_pause_ms(LOOK_MS)) {
		bool hurried = archiver->status.primary && archiver->owns && unlink(hurry) == 0;
		uint64_t began_ms = clock_now_ms();
		if (!hurried && began_ms < next_ms)
			continue;
		archiver_round(archiver);
		next_ms = began_ms + (archiver->status.failed ? RETRY_MS : archive_within_s(&ctx->config) * 500 - LOOK_MS);
		if (is_in_charge(ctx))
			(void)archiver_status_write(ctx, &archiver->status, NULL);
	}
	free(archiver->cursor.of);
	return 0;
}

static bool archiver_runs(const struct context *ctx)
{
	struct proc running;
	return proc_marker_read(ctx->archiver_marker, &running, NULL) == 0 && running.pid && proc_state(&running) != PROC_DEAD;
}

/* anew: in another role, or with other parameters. One that is started again and again must not look young for that. */
static int archiver_start(struct context *ctx, bool primary, bool anew, const char *purpose, struct error *err)
{
	struct archiver archiver = {.ctx = ctx};
	if (!archiver_status_read(ctx, &archiver.status) || anew)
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

void archiver_tend(struct context *ctx, const struct facts *facts, bool open)
{
	enum archiver_mode mode = decide_archiver_mode(&ctx->config, facts, open);
	_cleanup_free_ char *before = store_read(ctx->archiver_for_file, 32), *purpose = str_printf("%d %u", open, ctx->config.checksum);
	struct error err;
	if (mode != ARCHIVER_ON) {
		if (before)
			archiver_end(ctx);
		if (mode == ARCHIVER_OFF && before)
			store_remove(ctx->archiver_status_file);
		return;
	}
	bool anew = !str_equal(before, purpose);
	if ((anew || !archiver_runs(ctx)) && archiver_start(ctx, open, anew, purpose, &err))
		log_warning("no binary logs are archived: %s", err.sentence);
}

void archiver_end(const struct context *ctx)
{
	store_remove(ctx->archiver_marker);
	store_remove(ctx->archiver_for_file);
}
