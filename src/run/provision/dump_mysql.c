/* Releases of mysqldump differ in when they read the position, and it is not always that of their snapshot. So it is read here, under a lock on
 * the donor that lasts until the first statement of the dump has arrived. */
#include "run/provision/dump_mysql.h"
#include "core/config/certificates.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/provision/copy.h"

#define SED "/bin/sed"

enum {
	CONNECT_MS = 10000,
	LOCK_TRIES = 10,
	BETWEEN_TRIES_MS = 3000, /* each holds up the donor's commits for a second */
	LOCKED_MS = 8000,
	LOOK_MS = 10,
};

struct snapshot {
	struct context *ctx;
	struct sql *lock; /* on the donor; NULL once it was given back */
	char *position, *schemas_made;
};

static void snapshot_clear(struct snapshot *snapshot)
{
	sql_close(snapshot->lock);
	free(snapshot->position);
	free(snapshot->schemas_made);
}

int dump_mysql_possible(const struct context *ctx, struct error *err)
{
	_cleanup_free_ char *dump = program_path(ctx, "mysqldump"), *client = program_path(ctx, "mysql");
	if (ctx->dialect->from.major != 5)
		return error_set(err, OCF_ERR_INSTALLED,
				 "MySQL 8.0 before 8.0.26 is provisioned by xtrabackup and xbstream, which must be installed on all nodes, "
				 "and not from another site");
	if (path_exists(dump) != PRESENCE_YES || path_exists(client) != PRESENCE_YES)
		return error_set(err, OCF_ERR_INSTALLED, "MySQL 5.7 is provisioned by mysqldump and mysql, or by xtrabackup: install them");
	return path_exists(SED) == PRESENCE_YES ? 0 : error_set(err, OCF_ERR_INSTALLED, "a dump of MySQL 5.7 needs " SED ": install it");
}

/* NULL: not known. The caller frees. */
static char *value_ask(struct context *ctx, struct sql *sql, enum statement statement, const char *column, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(ctx, sql, statement, &rows, err, NULL) != SQL_OK)
		return NULL;
	const char *value = rows.rows ? sql_value(&rows, 0, column) : NULL;
	if (!value)
		error_set(err, OCF_ERR_GENERIC, "the server's answer lacks the column %s", column);
	return str_dup(value);
}

static int snapshot_begin(struct snapshot *snapshot, const struct peer_facts *donor, struct error *err)
{
	struct context *ctx = snapshot->ctx;
	snapshot->schemas_made = value_ask(ctx, ctx->sql, STATEMENT_SCHEMAS_MADE, "Value", err);
	if (!snapshot->schemas_made || context_connect_peer(ctx, donor, clock_now_ms() + CONNECT_MS, &snapshot->lock, err) != SQL_OK ||
	    context_run(ctx, snapshot->lock, STATEMENT_COPY_SESSION, err, NULL) != SQL_OK)
		return -1;
	for (int tries = 1; context_run(ctx, snapshot->lock, STATEMENT_DUMP_LOCK, err, NULL) != SQL_OK; tries++) {
		if (tries == LOCK_TRIES)
			return error_wrap(err, "%s gives no read lock for the beginning of a dump", donor->name);
		clock_pause_ms(BETWEEN_TRIES_MS);
	}
	snapshot->position = value_ask(ctx, snapshot->lock, STATEMENT_OBSERVE, "executed", err);
	return snapshot->position ? copy_check_prepared(ctx, snapshot->lock, err) : -1;
}

/* That the lock can be given back proves that it was held until now. */
static int snapshot_release(struct snapshot *snapshot, struct error *err)
{
	if (snapshot->lock && context_run(snapshot->ctx, snapshot->lock, STATEMENT_DUMP_UNLOCK, err, NULL) != SQL_OK)
		return error_wrap(err, "the donor's lock was lost before the dump had begun");
	sql_close(snapshot->lock);
	snapshot->lock = NULL;
	return 0;
}

static int snapshot_await(void *data, const struct proc *dump, struct error *err)
{
	struct snapshot *snapshot = data;
	for (uint64_t end_ms = clock_now_ms() + LOCKED_MS; snapshot->lock && proc_state(dump) != PROC_DEAD; clock_pause_ms(LOOK_MS)) {
		_cleanup_free_ char *made = value_ask(snapshot->ctx, snapshot->ctx->sql, STATEMENT_SCHEMAS_MADE, "Value", err);
		if (made && !str_equal(made, snapshot->schemas_made))
			break;
		if (clock_left_ms(end_ms) == 0)
			return error_set(err, OCF_ERR_GENERIC, "the dump has not begun within %d s", LOCKED_MS / 1000);
	}
	return snapshot_release(snapshot, err);
}

/* Mends the last line of each stored program, which is known by the line that mysqldump prints after it. A body that was made within a query
 * of several statements keeps its semicolon, after which the server expects another statement: an empty one leaves the body as it was, and its
 * comments end those that the client takes for open. Any other body may end in a line comment, so the delimiter gets a line of its own. */
static const char mending[] = "/;;$/{N;"
			      "\\# ([*]/)?;;\\nDELIMITER ;$| [*]/ ;;\\n/[*]!50003 SET time_zone += @#{"
			      "s#; ([*]/ ?)?;;\\n#; DO /* */ 0 /* */;;\\n#;t;"
			      "s# ([*]/)?;;\\nD| [*]/ ;;\\n/#\\n&#;b};"
			      "P;D}";

static int statements_pipe(struct snapshot *snapshot, const struct peer_facts *donor, struct error *err)
{
	const struct context *ctx = snapshot->ctx;
	const struct account *remote = context_account(ctx, donor);
	_cleanup_free_ char *dump = program_path(ctx, "mysqldump"), *client = program_path(ctx, "mysql"),
			    *host = str_printf("--host=%s", donor->address),
			    *port = str_printf("--port=%llu", (unsigned long long)donor->port),
			    *socket = str_printf("--socket=%s", ctx->config.socket),
			    *begin = str_printf("--init-command=%s, sql_log_bin = 0, lock_wait_timeout = 86400",
						dialect_statement(ctx->dialect, STATEMENT_SESSION)),
			    *secret = option_file("", remote->user, remote->password), *ca = certificates_ca(&ctx->config),
			    *trusted = ca ? str_printf("--ssl-ca=%s", ca) : NULL;
	/* The tables that are left out are each server's own, or are filled by the statements that make routines and events. */
	const char *const from[] = {dump,
				    "--defaults-file=@SECRET@",
				    host,
				    port,
				    "--single-transaction",
				    "--set-gtid-purged=OFF",
				    "--all-databases",
				    "--flush-privileges",
				    "--routines",
				    "--events",
				    "--triggers",
				    "--hex-blob",
				    "--ignore-table=mysql.gtid_executed",
				    "--ignore-table=mysql.slave_worker_info",
				    "--ignore-table=mysql.innodb_index_stats",
				    "--ignore-table=mysql.innodb_table_stats",
				    "--ignore-table=mysql.proc",
				    "--ignore-table=mysql.event",
				    "--default-character-set=utf8mb4",
				    "--max-allowed-packet=1G",
				    ca		      ? "--ssl-mode=VERIFY_IDENTITY"
				    : ctx->config.tls ? "--ssl-mode=REQUIRED"
						      : NULL,
				    trusted,
				    NULL};
	const char *const filter[] = {SED, "-E", mending, NULL};
	const char *const to[] = {client,
				  "--no-defaults",
				  "--user=root",
				  socket,
				  begin,
				  "--binary-mode",
				  "--comments",
				  "--default-character-set=utf8mb4",
				  "--max-allowed-packet=1G",
				  NULL};
	const struct proc_helper reader = {.argv = (char *const *)from,
					   .input = -1,
					   .secret = secret,
					   .remote_port = (unsigned int)donor->port,
					   .watch = snapshot_await,
					   .data = snapshot};
	const struct proc_helper helpers[] = {reader, {.argv = (char *const *)filter}, {.argv = (char *const *)to}};
	int rc = proc_help_pipeline(helpers, ARRAY_LENGTH(helpers), clock_now_ms() + COPY_DEADLINE_MS, err);
	explicit_bzero(secret, strlen(secret));
	return rc;
}

int dump_mysql_load(struct context *ctx, const struct peer_facts *donor, struct error *err)
{
	_cleanup_(snapshot_clear) struct snapshot snapshot = {.ctx = ctx};
	if (context_do(ctx, STATEMENT_AGENT_WRITES, err, NULL) || snapshot_begin(&snapshot, donor, err) ||
	    statements_pipe(&snapshot, donor, err) || snapshot_release(&snapshot, err))
		return -1;
	context_disconnect(ctx); /* the accounts are the copy's now */
	if (context_connect(ctx, clock_now_ms() + CONNECT_MS, err) != SQL_OK || context_do(ctx, STATEMENT_RESET_BINLOG, err, NULL) ||
	    context_do(ctx, STATEMENT_SET_BINLOG_STATE, err, "set", snapshot.position, NULL))
		return -1;
	return context_do(ctx, STATEMENT_CLOSE_WRITES, err, NULL);
}
