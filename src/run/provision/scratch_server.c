#include "run/provision/scratch_server.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/config.h"
#include "core/config/options.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/files_links.h"
#include "io/log.h"
#include "io/proc.h"
#include "io/proc_isolation.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/provision/copy.h"
#include "run/provision/keyring.h"
#include "run/server/server_options.h"
#include "run/system/engine_files.h"
#include "run/system/sandbox.h"

#define NO_NAMESPACES "this system permits no mount and network namespaces, which keep a second server from production's files"

enum {
	ANSWER_MS = 5000,
	POLL_MS = 20,
};

/* How a scratch server is started. It owns what `isolation` points to. */
struct launch {
	char **argv;
	char *tmpdir, *socket_dir, *keyring_config;
	struct keyring keyring;
	struct isolation isolation;
	bool isolated;
};

static void launch_clear(struct launch *launch)
{
	argv_free(launch->argv);
	free(launch->tmpdir);
	free(launch->socket_dir);
	free(launch->keyring_config);
	keyring_clear(&launch->keyring);
}

static void path_option_add(struct launch *launch, const char *name, const char *dir, const char *file)
{
	_cleanup_free_ char *option = str_printf("--loose-%s=%s%s", name, dir, file);
	launch->argv = argv_append(launch->argv, option);
}

/* Points the storage engines to their files in the copy, because the production server still uses the originals. */
static void engine_paths_add(struct launch *launch, const struct config *config, const struct user_options *options)
{
	_cleanup_(names_clear) struct names arguments = {0};
	engine_files_arguments(config, options, ENGINE_FILES_ALL, &arguments);
	for (size_t i = 0; i < arguments.count; i++)
		launch->argv = argv_append(launch->argv, arguments.items[i]);
	if (user_options_get(options, "innodb_doublewrite_dir"))
		path_option_add(launch, "innodb_doublewrite_dir", "./", "");
	if (user_options_get(options, "innodb_temp_data_file_path"))
		path_option_add(launch, "innodb_temp_data_file_path", "", "ibtmp1:12M:autoextend");
}

/* Points the options for temporary files and logs to the server's own directory. A server deletes all temporary tables in its tmpdir at start. */
static void temporary_paths_add(struct launch *launch, const struct user_options *options)
{
	static const struct {
		const char *name, *file;
	} paths[] = {
	    {"innodb_tmpdir", ""},
	    {"innodb_temp_tablespaces_dir", ""},
	    {"innodb_directories", ""}, /* or it takes the tablespaces of production for its own */
	    {"replica_load_tmpdir", ""},
	    {"slave_load_tmpdir", ""},
	    {"audit_log_file", "/audit.log"},
	    {"audit_log_filter_file", "/audit_filter.log"},
	    {"server_audit_file_path", "/audit.log"},
	    {"sql_error_log_filename", "/sql_errors.log"},
	    {"innodb_parallel_doublewrite_path", "/doublewrite"},
	    {"log_ddl_recovery", "/ddl_recovery.log"},
	    {"log_tc", "/tc.log"},
	};
	path_option_add(launch, "tmpdir", launch->tmpdir, "");
	for (size_t i = 0; i < countof(paths); i++)
		if (user_options_get(options, paths[i].name))
			path_option_add(launch, paths[i].name, launch->tmpdir, paths[i].file);
}

/* Fails where the server needs namespaces of its own, which the system does not permit. */
static int isolation_require(const struct context *ctx, const struct keyring *keyring, struct error *err)
{
	if (!keyring->settings && !sandbox_is_demanded(ctx->env))
		return 0;
	return error_set(err, OCF_ERR_PERM, NO_NAMESPACES ": give the node CAP_SYS_ADMIN%s",
			 keyring->settings ? "" : ", or set sandbox=false");
}

int scratch_server_check(struct context *ctx, struct error *err)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_(keyring_clear) struct keyring keyring = {0};
	if (server_options(ctx, &options, err) || keyring_find(ctx, &options, &keyring, err))
		return -1;
	return isolation_is_permitted() ? 0 : isolation_require(ctx, &keyring, err);
}

/* Plans what the server may reach. Production's socket is covered, because a FEDERATED table could write through it. */
static int isolation_plan(const struct scratch_server *scratch, const char *home, struct launch *launch, struct error *err)
{
	const struct keyring *keyring = &launch->keyring;
	launch->socket_dir = str_ndup(scratch->socket, (size_t)(basename(scratch->socket) - scratch->socket));
	launch->keyring_config = str_printf("%s/" KEYRING_COPY ".cnf", home);
	launch->isolation = (struct isolation){
	    .writable = {scratch->dir, home, launch->socket_dir, path_exists(scratch->data) == PRESENCE_YES ? scratch->data : nullptr},
	    .substitutes = {{scratch->ctx->config.socket, "/dev/null"},
			    {keyring->settings ? keyring->config : nullptr, launch->keyring_config},
			    {keyring->local_manifest ? keyring->manifest : nullptr, keyring->local_manifest}},
	    .network = keyring->remote};
	launch->isolated = isolation_is_permitted();
	if (launch->isolated)
		return 0;
	if (isolation_require(scratch->ctx, keyring, err))
		return -1;
	log_warning(NO_NAMESPACES ": it starts without them");
	return 0;
}

static char **scratch_argv(const struct scratch_server *scratch, const struct user_options *options, const char *const *more)
{
	static const char *const always[] = {"--skip-networking",
					     "--loose-mysqlx=OFF",
					     "--loose-systole_kill=OFF", /* on MariaDB, it would keep root from writing */
					     "--relay-log=relay",
					     "--relay-log-index=relay.index",
					     "--loose-master-info-file=master.info",
					     "--loose-relay-log-info-file=relay-log.info",
					     "--loose-slave-preserve-commit-order=OFF", /* MySQL 5.7 has it only with a binary log */
					     "--loose-replica-preserve-commit-order=OFF",
					     "--general-log=OFF",
					     "--slow-query-log=OFF",
					     "--event-scheduler=OFF",
					     "--innodb-buffer-pool-size=128M",
					     "--loose-auto-generate-certs=OFF",
					     "--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
					     "--loose-sha256-password-auto-generate-rsa-keys=OFF"};
	struct context *ctx = scratch->ctx;
	_cleanup_free_ char *log = str_printf("%s/error.log", scratch->dir), *pid = str_printf("%s/pid", scratch->dir);
	struct config config = ctx->config;
	config.datadir = scratch->data;
	config.socket = scratch->socket;
	config.log = log;
	config.pid = pid;
	config.power_safe = false; /* it acknowledges nothing */
	char **argv = server_argv(&config, ctx->dialect, options, LAUNCH_PLAIN);
	for (size_t i = 0; i < countof(always); i++)
		argv = argv_append(argv, always[i]);
	/* The site's statements would change the copy, or start the event scheduler. */
	if (user_options_get(options, "init_file"))
		argv = argv_append(argv, "--init-file=/dev/null");
	for (; *more; more++)
		argv = argv_append(argv, *more);
	return argv;
}

/* Makes the server's temporary directory and keyring, and fills in `launch`, which the caller clears in any case. */
static int launch_prepare(const struct scratch_server *scratch, const char *const *more, struct launch *launch, struct error *err)
{
	_cleanup_(user_options_clear) struct user_options options = {0};
	const char *home = scratch->home ? scratch->home : scratch->dir;
	launch->tmpdir = str_printf("%s/" SCRATCH_TMP, home);
	if (server_options(scratch->ctx, &options, err) || keyring_find(scratch->ctx, &options, &launch->keyring, err))
		return -1;
	launch->argv = scratch_argv(scratch, &options, more);
	temporary_paths_add(launch, &options);
	if (launch->keyring.option)
		path_option_add(launch, launch->keyring.option, home, "/" KEYRING_COPY);
	engine_paths_add(launch, &scratch->ctx->config, &options);
	if (isolation_plan(scratch, home, launch, err))
		return -1;
	dir_label_copy(launch->socket_dir, scratch->ctx->config.datadir);
	if (dir_make(launch->tmpdir, 0700, scratch->uid, scratch->gid, err))
		return -1;
	return keyring_copy(&launch->keyring, home, scratch->uid, scratch->gid, err);
}

/* Reports that the scratch server did not start, with the cause from its error log. Returns -1. */
static int start_error(const struct scratch_server *scratch, struct error *err)
{
	_cleanup_free_ char *log = str_printf("%s/error.log", scratch->dir), *cause = log_cause(log);
	return error_set(err, OCF_ERR_GENERIC, "no server starts on the copy: %.400s", cause ? cause : "its log is empty");
}

int scratch_server_run(const struct scratch_server *scratch, const char *const *more,
		       int (*watch)(void *, const struct proc *, struct error *), void *data, struct error *err)
{
	_cleanup_(launch_clear) struct launch launch = {0};
	if (launch_prepare(scratch, more, &launch, err))
		return -1;
	const struct proc_helper helper = {.argv = launch.argv,
					   .input = -1,
					   .uid = scratch->uid,
					   .gid = scratch->gid,
					   .watch = watch,
					   .data = data,
					   .isolation = launch.isolated ? &launch.isolation : nullptr};
	int status = 0, rc = proc_help(&helper, clock_now_ms() + COPY_DEADLINE_MS, &status, nullptr, nullptr, err);
	return rc || status == 0 ? rc : start_error(scratch, err);
}

int scratch_server_roll_back(struct context *ctx, const char *copy, uid_t uid, gid_t gid, struct error *err)
{
	_cleanup_free_ char *dir = str_printf("%s%d", note_path(ctx, NOTE_ROLLBACK_PREFIX), (int)getpid()), *data = str_dup(copy),
			    *socket = str_printf("%s/socket", dir), *log = str_printf("%s/error.log", dir),
			    *binlog = str_printf("--log-bin=%s/binlog", dir), *index = str_printf("--log-bin-index=%s/binlog.index", dir);
	const struct scratch_server scratch = {.ctx = ctx, .dir = dir, .data = data, .socket = socket, .uid = uid, .gid = gid};
	const char *const options[] = {"--tc-heuristic-recover=ROLLBACK", binlog, index, "--innodb-fast-shutdown=1", nullptr};
	if (store_remove_tree(dir, err) || dir_make(dir, 0700, uid, gid, err))
		return -1;
	/* With a binary log the server exits after the rollback, and calls that an error. */
	bool done = scratch_server_run(&scratch, options, nullptr, nullptr, err) == 0 || log_says(log, "init tc log");
	(void)store_remove_tree(dir, nullptr);
	return done ? 0 : -1;
}

/* Tries to connect until the scratch server answers, and fails if it exits first. A refused login counts as an answer; *ret has the
 * outcome. */
static int answer_await(const struct scratch_server *scratch, const struct proc *server, struct context *session, enum sql_outcome *ret,
			struct error *err)
{
	session->sql = nullptr;
	session->config.socket = scratch->socket;
	for (; proc_state(server) != PROC_DEAD; clock_pause_ms(POLL_MS)) {
		*ret = context_connect(session, clock_now_ms() + ANSWER_MS, err);
		if (*ret != SQL_UNREACHABLE && *ret != SQL_UNKNOWN)
			return 0;
	}
	return start_error(scratch, err);
}

int scratch_server_connect(const struct scratch_server *scratch, const struct proc *server, struct context *session, struct error *err)
{
	enum sql_outcome outcome;
	return answer_await(scratch, server, session, &outcome, err) || outcome != SQL_OK ? -1 : 0;
}

int scratch_server_launch(const struct scratch_server *scratch, struct error *err)
{
	_cleanup_free_ char *log = str_printf("%s/error.log", scratch->dir), *marker = str_printf("%s/.server", scratch->dir);
	_cleanup_(launch_clear) struct launch launch = {0};
	if (launch_prepare(scratch, (const char *[]){"--skip-log-bin", "--transaction-read-only=ON", nullptr}, &launch, err))
		return -1;
	const struct proc_server process = {.argv = launch.argv,
					    .uid = scratch->uid,
					    .gid = scratch->gid,
					    .log = log,
					    .directory = scratch->data,
					    .lock_fd = -1,
					    .marker = marker,
					    .scope = "systole-restored",
					    .isolation = launch.isolated ? &launch.isolation : nullptr};
	struct context session = *scratch->ctx;
	struct proc server;
	enum sql_outcome outcome = SQL_UNKNOWN;
	int rc = proc_launch(&process, &server, err) || answer_await(scratch, &server, &session, &outcome, err) ? -1 : 0;
	if (outcome == SQL_OK)
		context_disconnect(&session);
	return rc;
}
