/* A backup of MySQL, where no program reads its files: the server makes a copy beside, and another one starts on that for a moment. So the copy has
 * proved itself, and says where it was taken. */
#include "run/backup/backup_clone.h"

#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/config/credentials.h"
#include "core/config/options.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/backup/backup_place.h"
#include "run/node/context.h"
#include "run/provision/copy.h"
#include "run/provision/copy_check.h"
#include "run/provision/dump_mysql.h"
#include "run/provision/files.h"
#include "run/server/server_options.h"

/* In the directory that is made for it: what it becomes a part of. */
#define DATA "data"

static int clone_run(struct context *ctx, const struct peer_facts *donor, const char *data, uint64_t rate, struct error *err)
{
	const struct account *account = context_account(ctx, donor);
	_cleanup_free_ char *listed = str_printf("%s:%llu", donor->address, (unsigned long long)donor->port),
			    *port = str_printf("%llu", (unsigned long long)donor->port),
			    *limit = str_printf("%llu", (unsigned long long)rate);
	uint64_t answer_ms = ctx->answer_ms;
	if (copy_check(ctx, donor, COPY_CLONE, err) || copy_check(ctx, donor, COPY_BESIDE, err) ||
	    context_do(ctx, STATEMENT_CLONE_RATE, err, "rate", limit, NULL) ||
	    context_do(ctx, STATEMENT_CLONE_DONOR, err, "donor", listed, NULL))
		return -1;
	ctx->answer_ms = COPY_DEADLINE_MS;
	int rc = context_do(ctx, STATEMENT_CLONE_BESIDE, err, "user", account->user, "host", donor->address, "port", port, "password",
			    account->password, "directory", data, "tls", ctx->config.tls ? "REQUIRE SSL" : "", NULL);
	ctx->answer_ms = answer_ms;
	return rc;
}

static char *quote(void *sql, const char *text)
{
	return sql_quote(sql, text);
}

/* What it writes, and where it stands, must be inside: the other server runs on. */
static int options_judge(const struct context *ctx, const struct user_options *options, struct error *err)
{
	static const char *const names[] = {"innodb_data_home_dir",   "innodb_log_group_home_dir",   "innodb_undo_directory",
					    "innodb_doublewrite_dir", "innodb_temp_tablespaces_dir", "innodb_temp_data_file_path"};
	for (size_t i = 0; i < ARRAY_LENGTH(names); i++) {
		const char *value = user_options_get(options, names[i]);
		if (value && *value == '/')
			return error_set(err, OCF_ERR_ARGS, "%s says %s=%.100s, and a second server cannot look at the copy with that",
					 user_option_origin(&ctx->config, options, names[i]), names[i], value);
	}
	return 0;
}

/* The copy, and whose it is. */
struct copy {
	struct context *ctx;
	const struct peer_facts *donor;
	char *dir, *data, *socket;
	uid_t uid;
	gid_t gid;
	bool loaded;
};

/* Runs a server on the copy until it ends. more: options, NULL at the end. meanwhile: may be NULL. */
static int copy_serve(struct copy *copy, const char *const *more, int (*meanwhile)(void *, const struct proc *, struct error *),
		      struct error *err)
{
	static const char *const always[] = {"--skip-networking",
					     "--loose-mysqlx=OFF",
					     "--relay-log=relay",
					     "--relay-log-index=relay",
					     "--event-scheduler=OFF",
					     "--innodb-buffer-pool-size=128M",
					     "--loose-auto-generate-certs=OFF",
					     "--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
					     "--loose-sha256-password-auto-generate-rsa-keys=OFF"};
	struct context *ctx = copy->ctx;
	struct user_options options = {0};
	struct config beside = ctx->config;
	_cleanup_free_ char *log = str_printf("%s/log", copy->dir), *pid = str_printf("%s/pid", copy->dir), *cause = NULL;
	int status = 0;
	beside.datadir = copy->data;
	beside.socket = copy->socket;
	beside.log = log;
	beside.pid = pid;
	int rc = server_options(ctx, &options, err) || options_judge(ctx, &options, err) ? -1 : 0;
	char **argv = rc ? NULL : server_argv(&beside, ctx->dialect, &options, LAUNCH_PLAIN);
	for (size_t i = 0; argv && i < ARRAY_LENGTH(always); i++)
		argv = argv_append(argv, always[i]);
	for (; argv && *more; more++)
		argv = argv_append(argv, *more);
	const struct proc_helper helper = {.argv = argv, .input = -1, .uid = copy->uid, .gid = copy->gid, .watch = meanwhile, .data = copy};
	rc = rc ? rc : proc_help(&helper, clock_now_ms() + COPY_DEADLINE_MS, &status, NULL, NULL, err);
	argv_free(argv);
	user_options_clear(&options);
	if (rc || status == 0)
		return rc;
	cause = log_cause(log);
	return error_set(err, OCF_ERR_GENERIC, "no server starts on the copy: %.400s", cause ? cause : "its log is empty");
}

/* It recovers, writes down where it stands, and ends. */
static int copy_start(struct copy *copy, const char *statements, struct error *err)
{
	const char *file = copy->ctx->backup_statements_file;
	_cleanup_free_ char *files = str_printf("--secure-file-priv=%s", copy->dir), *first = str_printf("--init-file=%s", file);
	return file_write(file, statements, 0644, err)
		   ? -1
		   : copy_serve(copy, (const char *[]){files, first, "--skip-log-bin", NULL}, NULL, err);
}

/* Once its server listens. */
static int copy_load(void *data, const struct proc *server, struct error *err)
{
	struct copy *copy = data;
	struct context beside = *copy->ctx;
	struct error not_yet;
	beside.sql = NULL;
	beside.config.socket = copy->socket;
	if (copy->loaded || context_connect(&beside, clock_now_ms() + 5000, &not_yet) != SQL_OK)
		return 0;
	copy->loaded = dump_mysql_load(&beside, copy->donor, err) == 0;
	context_disconnect(&beside);
	return copy->loaded ? proc_signal(server, SIGTERM, err) : -1;
}

/* Without CLONE: a new data directory, into which a dump is loaded. */
static int dump_run(struct copy *copy, struct error *err)
{
	static const char *const making[] = {"--initialize-insecure",
					     "--skip-log-bin",
					     "--super-read-only=OFF",
					     "--read-only=OFF",
					     "--autocommit=ON",
					     "--default-time-zone=SYSTEM",
					     NULL};
	static const char *const loading[] = {"--skip-log-bin", "--default-time-zone=SYSTEM", NULL};
	if (copy_check(copy->ctx, copy->donor, COPY_STATEMENTS, err) || copy_serve(copy, making, NULL, err) ||
	    copy_serve(copy, loading, copy_load, err))
		return -1;
	return copy->loaded ? 0 : error_set(err, OCF_ERR_GENERIC, "the server on the copy has ended before the dump was loaded");
}

/* All but what makes this server the one that it is. */
static int tree_pack(const char *data, const struct proc_helper *writer, uid_t uid, gid_t gid, struct error *err)
{
	char *const from[] = {
	    (char *)"/bin/tar", (char *)"-c", (char *)"--exclude=./auto.cnf", (char *)"--exclude=./*.pem", (char *)"-C", (char *)data,
	    (char *)".",	NULL};
	const struct proc_helper reader = {.argv = from, .input = -1, .uid = uid, .gid = gid};
	return proc_help_pipe(&reader, writer, clock_now_ms() + COPY_DEADLINE_MS, err);
}

static struct gtid_set *clone_in(struct copy *copy, uint64_t rate, const struct proc_helper *writer, struct error *err)
{
	struct context *ctx = copy->ctx;
	_cleanup_free_ char *note = str_printf("%s/xtrabackup_binlog_info", copy->data);
	const struct statement_arg file = {.name = "file", .text = note};
	_cleanup_free_ char *statements =
	    statement_render(dialect_statement(ctx->dialect, STATEMENT_NOTE_POSITION), &file, 1, quote, ctx->sql);
	if (ctx->dialect->has_clone ? clone_run(ctx, copy->donor, copy->data, rate, err) : dump_run(copy, err))
		return NULL;
	context_disconnect(ctx);
	if (copy_start(copy, statements, err))
		return NULL;
	struct gtid_set *position = files_finish(ctx, copy->data, NULL, copy->uid, copy->gid, err);
	if (!position || tree_pack(copy->data, writer, copy->uid, copy->gid, err) == 0)
		return position;
	gtid_set_free(position);
	return NULL;
}

struct gtid_set *backup_clone(struct context *ctx, const struct peer_facts *donor, const char *place, uint64_t rate,
			      const struct proc_helper *writer, struct error *err)
{
	uid_t uid;
	gid_t gid;
	if (account_ids(ctx->config.user, ctx->config.group, &uid, &gid, err) || dir_make(ctx->backup_server_dir, 0700, uid, gid, err))
		return NULL;
	_cleanup_free_ char *dir = backup_place_make(ctx, place, uid, gid, err), *data = dir ? str_printf("%s/" DATA, dir) : NULL,
			    *socket = str_printf("%s/socket", ctx->backup_server_dir);
	struct copy copy = {.ctx = ctx, .donor = donor, .dir = dir, .data = data, .socket = socket, .uid = uid, .gid = gid};
	struct gtid_set *position = dir ? clone_in(&copy, rate, writer, err) : NULL;
	(void)backup_place_remove(ctx, NULL);
	return position;
}
