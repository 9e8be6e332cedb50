/* A backup of MySQL, where no program reads its files: the server makes a copy beside, and another one starts on that for a moment. So the copy has
 * proved itself, and says where it was taken. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "backup_clone.h"
#include "base/str.h"
#include "copy.h"
#include "io/clock.h"
#include "io/files.h"

/* In the directory that is made for it: what it becomes a part of. */
#define DATA "data"

static int clone_run(struct context *ctx, const struct peer_facts *donor, const char *data, uint64_t rate, struct error *err)
{
	const struct account *account = context_account(ctx, donor);
	_cleanup_free_ char *listed = str_printf("%s:%llu", donor->address, (unsigned long long)donor->port),
			    *port = str_printf("%llu", (unsigned long long)donor->port),
			    *limit = str_printf("%llu", (unsigned long long)rate);
	uint64_t answer_ms = ctx->answer_ms;
	if (copy_check(ctx, donor, COPY_CLONE, err) || context_do(ctx, STATEMENT_CLONE_RATE, err, "rate", limit, NULL) ||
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

/* It recovers, writes down where it stands, and ends. */
static int copy_start(struct context *ctx, const char *dir, const char *data, const char *statements, uid_t uid, gid_t gid,
		      struct error *err)
{
	struct user_options options = {0};
	struct config beside = ctx->config;
	_cleanup_free_ char *log = str_printf("%s/log", dir), *pid = str_printf("%s/pid", dir),
			    *files = str_printf("--secure-file-priv=%s", dir), *cause = NULL;
	char socket[] = "socket"; /* in the data directory: elsewhere its name may be too long */
	char *const last[] = {files,
			      (char *)"--init-file=@SECRET@",
			      (char *)"--skip-networking",
			      (char *)"--loose-mysqlx=OFF",
			      (char *)"--skip-log-bin",
			      (char *)"--relay-log=relay",
			      (char *)"--relay-log-index=relay",
			      (char *)"--event-scheduler=OFF",
			      (char *)"--innodb-buffer-pool-size=128M",
			      (char *)"--loose-auto-generate-certs=OFF",
			      (char *)"--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
			      (char *)"--loose-sha256-password-auto-generate-rsa-keys=OFF"};
	int status = 0;
	beside.datadir = (char *)data;
	beside.socket = socket;
	beside.log = log;
	beside.pid = pid;
	int rc = server_options(ctx, &options, err) || options_judge(ctx, &options, err) ? -1 : 0;
	char **argv = rc ? NULL : server_argv(&beside, ctx->dialect, &options, LAUNCH_PLAIN);
	for (size_t i = 0; argv && i < ARRAY_LENGTH(last); i++)
		argv = argv_append(argv, last[i]);
	const struct proc_helper helper = {.argv = argv, .input = -1, .uid = uid, .gid = gid, .secret = statements};
	rc = rc ? rc : proc_help(&helper, clock_now_ms() + COPY_DEADLINE_MS, &status, NULL, NULL, err);
	argv_free(argv);
	user_options_clear(&options);
	if (rc || status == 0)
		return rc;
	cause = log_cause(log);
	return error_set(err, OCF_ERR_GENERIC, "no server starts on the copy: %.400s", cause ? cause : "its log is empty");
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

static struct gtid_set *clone_in(struct context *ctx, const struct peer_facts *donor, const char *dir, uint64_t rate,
				 const struct proc_helper *writer, struct error *err)
{
	_cleanup_free_ char *data = str_printf("%s/" DATA, dir), *note = str_printf("%s/xtrabackup_binlog_info", data);
	const struct statement_arg file = {.name = "file", .text = note};
	uid_t uid;
	gid_t gid;
	if (account_ids(ctx->config.user, ctx->config.group, &uid, &gid, err) || dir_make(dir, 0700, uid, gid, err) ||
	    clone_run(ctx, donor, data, rate, err))
		return NULL;
	_cleanup_free_ char *statements =
	    statement_render(dialect_statement(ctx->dialect, STATEMENT_NOTE_POSITION), &file, 1, quote, ctx->sql);
	context_disconnect(ctx);
	if (copy_start(ctx, dir, data, statements, uid, gid, err))
		return NULL;
	struct gtid_set *position = files_finish(ctx, data, NULL, uid, gid, err);
	if (!position || tree_pack(data, writer, uid, gid, err) == 0)
		return position;
	gtid_set_free(position);
	return NULL;
}

struct gtid_set *backup_clone(struct context *ctx, const struct peer_facts *donor, const char *place, uint64_t rate,
			      const struct proc_helper *writer, struct error *err)
{
	_cleanup_free_ char *name = str_printf(".systole-backup-%s", ctx->config.instance.resource), *above = realpath(place, NULL),
			    *dir = above ? str_printf("%s/%s", above, name) : NULL;
	struct error ignored;
	if (!dir) {
		error_set(err, OCF_ERR_ARGS, "there is no directory %s", place);
		return NULL;
	}
	/* Of one that was killed. */
	if (path_exists(dir) != PRESENCE_NO && tree_remove(above, name, err))
		return NULL;
	struct gtid_set *position = clone_in(ctx, donor, dir, rate, writer, err);
	(void)tree_remove(above, name, &ignored);
	return position;
}
