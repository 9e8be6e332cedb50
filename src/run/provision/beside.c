#include "run/provision/beside.h"

#include <stdlib.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/provision/copy.h"
#include "run/server/server_options.h"

enum {
	ANSWER_MS = 5000,
	LOOK_MS = 100,
};

/* What it writes, and where it stands, must be inside: the other server runs on. MySQL notes such paths in its data; MariaDB can be told others. */
static int places_add(const struct context *ctx, const struct user_options *options, char ***argv, struct error *err)
{
	static const char *const names[] = {
	    "innodb_data_home_dir",	   "innodb_log_group_home_dir",	 "innodb_undo_directory", "innodb_doublewrite_dir",
	    "innodb_temp_tablespaces_dir", "innodb_temp_data_file_path", "innodb_data_file_path", "aria_log_dir_path"};
	bool mariadb = ctx->dialect->from.flavour == GTID_FLAVOUR_MARIADB;
	_cleanup_free_ char *datadir = path_identity(ctx->config.datadir);
	for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
		const char *value = user_options_get(options, names[i]);
		if (!value || *value != '/')
			continue;
		_cleanup_free_ char *place = path_identity(value), *inside = str_printf("--%s=./", names[i]);
		if (!mariadb || !str_equal(place, datadir))
			return error_set(err, OCF_ERR_ARGS, "%s says %s=%.100s, and a second server cannot look at the copy with that",
					 user_option_origin(&ctx->config, options, names[i]), names[i], value);
		*argv = argv_append(*argv, inside);
	}
	return 0;
}

static char **beside_argv(const struct beside *beside, const char *const *more, struct error *err)
{
	static const char *const always[] = {"--skip-networking",
					     "--loose-mysqlx=OFF",
					     "--relay-log=relay",
					     "--relay-log-index=relay.index",
					     "--loose-master-info-file=master.info",
					     "--loose-relay-log-info-file=relay-log.info",
					     "--general-log=OFF",
					     "--slow-query-log=OFF",
					     "--event-scheduler=OFF",
					     "--innodb-buffer-pool-size=128M",
					     "--loose-auto-generate-certs=OFF",
					     "--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
					     "--loose-sha256-password-auto-generate-rsa-keys=OFF"};
	struct context *ctx = beside->ctx;
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_free_ char *log = str_printf("%s/error.log", beside->dir), *pid = str_printf("%s/pid", beside->dir);
	struct config config = ctx->config;
	config.datadir = beside->data;
	config.socket = beside->socket;
	config.log = log;
	config.pid = pid;
	if (server_options(ctx, &options, err))
		return NULL;
	char **argv = server_argv(&config, ctx->dialect, &options, LAUNCH_PLAIN);
	for (size_t i = 0; i < ARRAY_LENGTH(always); i++)
		argv = argv_append(argv, always[i]);
	for (; *more; more++)
		argv = argv_append(argv, *more);
	if (places_add(ctx, &options, &argv, err) == 0)
		return argv;
	argv_free(argv);
	return NULL;
}

static int has_ended(const struct beside *beside, struct error *err)
{
	_cleanup_free_ char *log = str_printf("%s/error.log", beside->dir), *cause = log_cause(log);
	return error_set(err, OCF_ERR_GENERIC, "no server starts on the copy: %.400s", cause ? cause : "its log is empty");
}

int beside_run(const struct beside *beside, const char *const *more, int (*meanwhile)(void *, const struct proc *, struct error *),
	       void *data, struct error *err)
{
	char **argv = beside_argv(beside, more, err);
	const struct proc_helper helper = {
	    .argv = argv, .input = -1, .uid = beside->uid, .gid = beside->gid, .watch = meanwhile, .data = data};
	int status = 0, rc = argv ? proc_help(&helper, clock_now_ms() + COPY_DEADLINE_MS, &status, NULL, NULL, err) : -1;
	argv_free(argv);
	return rc || status == 0 ? rc : has_ended(beside, err);
}

int beside_roll_back(struct context *ctx, const char *copy, uid_t uid, gid_t gid, struct error *err)
{
	_cleanup_free_ char *dir = str_printf("%s%d", ctx->rollback_prefix, (int)getpid()), *data = str_dup(copy),
			    *socket = str_printf("%s/socket", dir), *log = str_printf("%s/error.log", dir),
			    *binlog = str_printf("--log-bin=%s/binlog", dir), *index = str_printf("--log-bin-index=%s/binlog.index", dir);
	const struct beside beside = {.ctx = ctx, .dir = dir, .data = data, .socket = socket, .uid = uid, .gid = gid};
	const char *const options[] = {"--tc-heuristic-recover=ROLLBACK", binlog, index, "--innodb-fast-shutdown=1", NULL};
	if (store_remove_tree(dir, err) || dir_make(dir, 0700, uid, gid, err))
		return -1;
	/* With a binary log it ends by itself when it has done so, and calls that an error. */
	bool done = beside_run(&beside, options, NULL, NULL, err) == 0 || log_says(log, "init tc log");
	(void)store_remove_tree(dir, NULL);
	return done ? 0 : -1;
}

/* A refusal is an answer, too. */
static int answer_await(const struct beside *beside, const struct proc *server, struct context *on, enum sql_outcome *ret,
			struct error *err)
{
	on->sql = NULL;
	on->config.socket = beside->socket;
	for (; proc_state(server) != PROC_DEAD; clock_pause_ms(LOOK_MS)) {
		*ret = context_connect(on, clock_now_ms() + ANSWER_MS, err);
		if (*ret != SQL_UNREACHABLE && *ret != SQL_UNKNOWN)
			return 0;
	}
	return has_ended(beside, err);
}

int beside_connect(const struct beside *beside, const struct proc *server, struct context *on, struct error *err)
{
	enum sql_outcome outcome;
	return answer_await(beside, server, on, &outcome, err) || outcome != SQL_OK ? -1 : 0;
}

int beside_launch(const struct beside *beside, struct error *err)
{
	_cleanup_free_ char *log = str_printf("%s/error.log", beside->dir), *marker = str_printf("%s/.server", beside->dir);
	char **argv = beside_argv(beside, (const char *[]){"--skip-log-bin", NULL}, err);
	const struct proc_server launch = {.argv = argv,
					   .uid = beside->uid,
					   .gid = beside->gid,
					   .log = log,
					   .directory = beside->data,
					   .lock_fd = -1,
					   .marker = marker,
					   .scope = "systole-restored"};
	struct context on = *beside->ctx;
	struct proc server;
	enum sql_outcome outcome = SQL_UNKNOWN;
	int rc = !argv || proc_launch(&launch, &server, err) || answer_await(beside, &server, &on, &outcome, err) ? -1 : 0;
	if (outcome == SQL_OK)
		context_disconnect(&on);
	argv_free(argv);
	return rc;
}
