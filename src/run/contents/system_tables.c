#include "run/contents/system_tables.h"

#include <fcntl.h>
#include <unistd.h>

#include "base/parse.h"
#include "core/dialect/dialect_text.h"
#include "core/health/decide_grey.h"
#include "io/log.h"
#include "io/proc_program.h"
#include "run/cluster/permanent.h"
#include "run/node/store.h"
#include "run/node/workers.h"

enum {
	AGAIN_MS = 600000,
	LIMIT_MS = 86400000,
};

/* Returns the series in a file that mariadb-upgrade writes, or 0. The text there ends in a NUL byte. */
static uint64_t series_read(const struct context *ctx, const char *name)
{
	_cleanup_free_ char *path = str_printf("%s/%s", ctx->config.datadir, name);
	char text[32] = "";
	struct server_version version;
	int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return 0;
	ssize_t length = read(fd, text, sizeof(text) - 1);
	close(fd);
	return length > 0 && server_version_parse(text, &version) ? version.major * 100ull + version.minor : 0;
}

static void series_store(const struct context *ctx)
{
	_cleanup_free_ char *text = str_printf("%llu", (unsigned long long)ctx->series);
	(void)note_set(ctx, NOTE_SERIES, text, NULL);
}

/* Returns the series that the system tables are for. A copy from another node may lack both files: then the first server on it counts. */
static uint64_t series_of_tables(const struct context *ctx)
{
	uint64_t older = series_read(ctx, "mysql_upgrade_info"), newer = series_read(ctx, "mariadb_upgrade_info");
	if (older || newer)
		return older > newer ? older : newer;
	_cleanup_free_ char *noted = note_get(ctx, NOTE_SERIES);
	if (!noted)
		series_store(ctx);
	return number_or(noted, ctx->series);
}

static int upgrade_run(void *data)
{
	const struct context *ctx = data;
	const struct program upgrade = {.argv = WORDS("mariadb-upgrade", "--silent", "--skip-write-binlog", "--host=localhost",
						      "--protocol=socket", "--socket", ctx->config.socket),
					.limit_ms = LIMIT_MS};
	struct error err = {0};
	log_info("runs mariadb-upgrade, because the server is of a newer series than its system tables");
	int rc = program_run(&upgrade, &err);
	if (rc == 0)
		series_store(ctx);
	if (rc == 0 && series_of_tables(ctx) >= ctx->series) {
		log_info("mariadb-upgrade is done");
		return 0;
	}
	_cleanup_free_ char *text = str_printf("its system tables are of an older series (%.300s). Run mariadb-upgrade there",
					       rc ? err.sentence : "mariadb-upgrade has changed nothing");
	str_plain(text, ' ');
	log_warning("%s", text);
	return note_set(ctx, NOTE_UPGRADE_FAILURE, text, NULL);
}

void system_tables_tend(struct context *ctx, const struct facts *facts)
{
	if (facts->server.state != SERVER_UP || facts->server.flavour != GTID_FLAVOUR_MARIADB || facts->worker != TRI_NO ||
	    facts->filling == TRI_YES || facts_disk_ill(facts))
		return;
	if (series_of_tables(ctx) >= ctx->series)
		note_remove(ctx, NOTE_UPGRADE_FAILURE);
	else if (note_age_ms(ctx, NOTE_UPGRADE_FAILURE) >= AGAIN_MS && !worker_runs(ctx, WORKER_UPGRADE) && managed_now(ctx) == TRI_YES)
		(void)worker_start(ctx, WORKER_UPGRADE, "", upgrade_run, ctx);
}
