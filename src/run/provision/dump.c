#include "run/provision/dump.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/config/certificates.h"
#include "core/config/credentials.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/store.h"
#include "run/provision/copy.h"
#include "run/provision/dump_mysql.h"
#include "run/replication/trust.h"
#include "run/server/datadir.h"

/* The client programs of MariaDB stand in one directory. */
static int dump_programs(char **ret_dump, char **ret_client, struct error *err)
{
	if (path_exists("/usr/bin/mariadb-dump") != PRESENCE_YES || path_exists("/usr/bin/mariadb") != PRESENCE_YES)
		return error_set(err, OCF_ERR_INSTALLED,
				 "mariadb-dump and mariadb are needed to provision an empty node: install the client programs");
	*ret_dump = str_dup("/usr/bin/mariadb-dump");
	*ret_client = str_dup("/usr/bin/mariadb");
	return 0;
}

int dump_possible(const struct context *ctx, struct error *err)
{
	_cleanup_free_ char *dump = NULL, *client = NULL;
	return ctx->dialect->from.flavour == GTID_FLAVOUR_MYSQL ? dump_mysql_possible(ctx, err) : dump_programs(&dump, &client, err);
}

bool dump_has_history(void)
{
	char *dump = NULL, *client = NULL, *out = NULL;
	struct error ignored;
	if (dump_programs(&dump, &client, &ignored))
		return false;
	char *const argv[] = {dump, (char *)"--no-defaults", (char *)"--help", NULL};
	const struct proc_helper helper = {.argv = argv, .input = -1};
	int status = 0;
	bool has = proc_help(&helper, clock_now_ms() + 10000, &status, &out, NULL, &ignored) == 0 && out && strstr(out, "--dump-history");
	free(dump);
	free(client);
	free(out);
	return has;
}

/* The proof that no XA transaction was prepared at the dump's snapshot: none is before it, none is after it, and none has ended in between.
 * A lock would be simpler, but a primary whose commits wait for this very node gives none. */
struct xa_watch {
	struct context *ctx;
	struct sql *donor; /* NULL once the proof is complete */
	char *ended, *schemas_made;
};

static void xa_watch_clear(struct xa_watch *watch)
{
	sql_close(watch->donor);
	free(watch->ended);
	free(watch->schemas_made);
}

/* Returns the values of status counters as one text, or NULL on failure. The caller frees. */
static char *counters_read(struct context *ctx, struct sql *sql, enum statement statement, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	struct strbuf values = {0};
	if (context_query(ctx, sql, statement, &rows, err, NULL) != SQL_OK)
		return NULL;
	for (size_t i = 0; i < rows.rows && sql_value(&rows, i, "Value"); i++)
		strbuf_addf(&values, "%s ", sql_value(&rows, i, "Value"));
	if (!values.text)
		error_set(err, OCF_ERR_GENERIC, "the server does not show its status counters");
	return values.text;
}

static int xa_watch_begin(struct xa_watch *watch, const struct peer_facts *donor, struct error *err)
{
	struct context *ctx = watch->ctx;
	watch->schemas_made = counters_read(ctx, ctx->sql, STATEMENT_SCHEMAS_MADE, err);
	if (!watch->schemas_made || context_connect_peer(ctx, donor, clock_now_ms() + 10000, &watch->donor, err) != SQL_OK)
		return -1;
	watch->ended = counters_read(ctx, watch->donor, STATEMENT_XA_ENDED, err);
	return watch->ended ? copy_check_prepared(ctx, watch->donor, err) : -1;
}

static int xa_watch_end(struct xa_watch *watch, struct error *err)
{
	if (!watch->donor)
		return 0;
	if (copy_check_prepared(watch->ctx, watch->donor, err))
		return -1;
	_cleanup_free_ char *ended = counters_read(watch->ctx, watch->donor, STATEMENT_XA_ENDED, err);
	if (!ended)
		return -1;
	if (!str_equal(ended, watch->ended))
		return error_set(
		    err, OCF_ERR_GENERIC,
		    "XA transactions ran as the dump began, and it may lack one: pause them for the first seconds of the copy");
	sql_close(watch->donor);
	watch->donor = NULL;
	return 0;
}

/* Ends the watch once the dump's first schema has arrived, because the snapshot is older than that. */
static int xa_watch_poll(void *data, const struct proc *dump, struct error *err)
{
	struct xa_watch *watch = data;
	(void)dump;
	_cleanup_free_ char *made =
	    watch->donor ? counters_read(watch->ctx, watch->ctx->sql, STATEMENT_SCHEMAS_MADE, &(struct error){0}) : NULL;
	return made && !str_equal(made, watch->schemas_made) ? xa_watch_end(watch, err) : 0;
}

static int dump_load(struct context *ctx, const struct peer_facts *peer, struct error *err)
{
	_cleanup_(xa_watch_clear) struct xa_watch watch = {.ctx = ctx};
	const struct account *remote = context_account(ctx, peer);
	char *dump = NULL, *client = NULL;
	if (xa_watch_begin(&watch, peer, err) || dump_programs(&dump, &client, err))
		return -1;
	_cleanup_free_ char *dump_owned = dump, *client_owned = client, *host = str_printf("--host=%s", peer->address),
			    *port = str_printf("--port=%llu", (unsigned long long)peer->port),
			    *socket = str_printf("--socket=%s", ctx->config.socket),
			    *begin = str_printf("--init-command=%s, sql_log_bin = 0, lock_wait_timeout = 86400",
						dialect_statement(ctx->dialect, STATEMENT_SESSION)),
			    *ca = certificates_ca(&ctx->config), *trusted = ca ? str_printf("--ssl-ca=%s", ca) : NULL;
	char *remote_secret = option_file(ANY_SERVER, remote->user, remote->password), *local_secret = option_file(ANY_SERVER, "root", "");
	/* gtid: the copy sets gtid_slave_pos to where it was taken. The accounts come with the tables of the mysql schema, and so do
	 * the routines: --routines would drop and create them once more, and the DROP revokes all grants on them. */
	char *const from[] = {dump,
			      (char *)"--defaults-file=@SECRET@",
			      host,
			      port,
			      (char *)"--single-transaction",
			      (char *)"--master-data=1",
			      (char *)"--gtid",
			      (char *)"--all-databases",
			      (char *)"--flush-privileges",
			      (char *)"--events",
			      (char *)"--triggers",
			      (char *)"--hex-blob",
			      (char *)"--loose-dump-history", /* since 10.11 */
			      (char *)"--default-character-set=utf8mb4",
			      (char *)"--max-allowed-packet=1G",
			      ctx->config.tls ? (char *)"--ssl" : NULL,
			      trusted,
			      (char *)"--ssl-verify-server-cert", /* behind NULL where nothing is checked */
			      NULL};
	char *const to[] = {client, (char *)"--defaults-file=@SECRET@",	       socket,
			    begin,  (char *)"--default-character-set=utf8mb4", (char *)"--max-allowed-packet=1G",
			    NULL};
	const struct proc_helper reader = {.argv = from,
					   .input = -1,
					   .secret = remote_secret,
					   .remote_port = (unsigned int)peer->port,
					   .watch = xa_watch_poll,
					   .data = &watch},
				 writer = {.argv = to, .input = -1, .secret = local_secret};
	int rc = proc_help_pipe(&reader, &writer, clock_now_ms() + COPY_DEADLINE_MS, err);
	explicit_bzero(remote_secret, strlen(remote_secret));
	free(remote_secret);
	free(local_secret);
	return rc ? rc : xa_watch_end(&watch, err);
}

/* The copy's binary log is empty. It is told where it stands, or a copy taken from this node in its turn would begin at nothing. */
static int binlog_state_set(struct context *ctx, struct error *err)
{
	struct sql_rows rows = {0};
	context_disconnect(ctx); /* the accounts are the copy's now */
	if (context_connect(ctx, clock_now_ms() + 10000, err) != SQL_OK ||
	    context_query(ctx, ctx->sql, STATEMENT_OBSERVE, &rows, err, NULL) != SQL_OK)
		return -1;
	const char *executed = rows.rows ? sql_value(&rows, 0, "executed") : NULL;
	int rc = str_empty(executed) ? error_set(err, OCF_ERR_GENERIC, "the copy does not say where it was taken")
				     : context_do(ctx, STATEMENT_SET_BINLOG_STATE, err, "set", executed, NULL);
	sql_rows_clear(&rows);
	return rc;
}

int dump_from(struct context *ctx, const struct peer_facts *donor, struct error *err)
{
	bool mysql = ctx->dialect->from.flavour == GTID_FLAVOUR_MYSQL;
	if (context_do(ctx, STATEMENT_STOP_REPLICATION, err, NULL) || context_do(ctx, STATEMENT_RESET_BINLOG, err, NULL))
		return -1;
	trust_raise(ctx);
	/* The position is set at the beginning of the load, when nothing of it is there yet. */
	if (store_write_durably(ctx, ctx->filling_marker, FILLING_HALF, err) ||
	    (mysql ? dump_mysql_load(ctx, donor, err) : dump_load(ctx, donor, err) || binlog_state_set(ctx, err)) ||
	    trust_restore(ctx, err) || dir_sync_all(ctx->config.datadir, err))
		return -1;
	/* If it came back, all this would be removed. */
	return file_remove(ctx->filling_marker, err) || dir_sync_all(ctx->config.datadir, err) ? -1 : 0;
}
