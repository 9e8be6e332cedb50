#include "run/restore/applier.h"

#include <string.h>

#include "base/server_error.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/sql.h"

#define FAILED_TRANSACTION "transaction '" /* in the error of a parallel applier of MySQL */

enum {
	LOCK_WAIT_TIMEOUT = 1205, /* the server's error */
	PURGE_WAIT_MS = 600000,
	RETRY_MS = 20,
};

/* MariaDB empties its table of positions for this, which InnoDB refuses while a round of its purge has that table open. So the statement
 * is spared where the server has the position already, and is repeated otherwise. */
static int mariadb_position_set(struct context *session, const char *position, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(session, session->sql, STATEMENT_POSITION, &rows, err, nullptr) != SQL_OK)
		return -1;
	if (str_equal(sql_value(&rows, 0, "position"), position))
		return 0;
	for (const uint64_t deadline_ms = clock_now_ms() + PURGE_WAIT_MS;; clock_pause_ms(RETRY_MS)) {
		if (context_run(session, session->sql, STATEMENT_SET_POSITION, err, "set", position, nullptr) == SQL_OK)
			return 0;
		if (sql_errno(session->sql) != LOCK_WAIT_TIMEOUT || !clock_left_ms(deadline_ms))
			return -1;
	}
}

int applier_position_set(struct context *session, const struct gtid_set *position, struct error *err)
{
	_cleanup_free_ char *text = gtid_set_position(position);
	if (dialect_statement(session->dialect, STATEMENT_SET_POSITION))
		return mariadb_position_set(session, text, err);
	if (context_do(session, STATEMENT_RESET_BINLOG, err, nullptr))
		return -1;
	return context_do(session, STATEMENT_SET_BINLOG_STATE, err, "set", text, nullptr);
}

/* An optimistic MariaDB would run rounds at once and roll them back. It can also repeat an earlier transaction after a lane has begun. */
int applier_start(struct context *session, struct relay_span files, bool has_lanes, struct error *err)
{
	_cleanup_free_ char *first = relay_files_name(files.first);
	const char *mode = has_lanes ? "conservative" : "optimistic";
	if (dialect_statement(session->dialect, STATEMENT_REPLAY_MODE) &&
	    context_do(session, STATEMENT_REPLAY_MODE, err, "value", mode, nullptr))
		return -1;
	if (context_do(session, STATEMENT_REPLAY_SOURCE, err, "file", first, nullptr))
		return -1;
	return context_do(session, STATEMENT_START_APPLIER, err, nullptr);
}

int applier_position_add(struct context *session, struct gtid_set *position, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(session, session->sql, STATEMENT_OBSERVE, &rows, err, nullptr) != SQL_OK)
		return -1;
	_cleanup_gtid_ struct gtid_set *executed = gtid_set_parse(gtid_set_flavour(position), sql_value(&rows, 0, "executed"));
	return gtid_set_add(position, executed) ? 0 : error_set(err, OCF_ERR_GENERIC, "the server on the copy does not say its position");
}

int applier_check(struct context *session, struct gtid_set **ret_failed, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	const struct dialect *dialect = session->dialect;
	if (context_query(session, session->sql, STATEMENT_REPLICA_STATUS, &rows, err, nullptr) != SQL_OK)
		return -1;
	if (str_equal(sql_value(&rows, 0, dialect->applier_running), "Yes"))
		return 0;
	_cleanup_free_ char *found = context_found(session, session->sql, STATEMENT_REPLAY_ERROR);
	const char *why = found ? found : sql_value(&rows, 0, dialect->applier_error);
	if (str_empty(why))
		why = "its applier has stopped";
	const char *named = strstr(why, FAILED_TRANSACTION);
	if (named) {
		named += strlen(FAILED_TRANSACTION);
		_cleanup_free_ char *gtid = str_ndup(named, strcspn(named, "'"));
		*ret_failed = gtid_set_parse(dialect->from.flavour, gtid);
	}
	_cleanup_free_ char *shown = server_error_without_values(why);
	return error_set(err, OCF_ERR_GENERIC, "the server cannot apply the archive: %.600s", shown);
}

bool applier_is_idle(struct context *session)
{
	_cleanup_free_ char *waits = context_found(session, session->sql, STATEMENT_REPLAY_IDLE);
	return waits;
}

int applier_stop(struct context *session, struct error *err)
{
	return context_do(session, STATEMENT_STOP_APPLIER, err, nullptr) ? -1 : context_do(session, STATEMENT_FORGET_SOURCE, err, nullptr);
}

/* With innodb_flush_log_at_trx_commit=0, MariaDB ignores FLUSH ENGINE LOGS. */
int applier_flush(struct context *session, struct error *err)
{
	if (context_do(session, STATEMENT_REPLAY_FLUSH, err, "name", "TABLES", nullptr) ||
	    context_do(session, STATEMENT_REPLAY_SYNCING, err, "value", "1", nullptr) ||
	    context_do(session, STATEMENT_REPLAY_FLUSH, err, "name", "ENGINE LOGS", nullptr))
		return -1;
	return context_do(session, STATEMENT_REPLAY_SYNCING, err, "value", "0", nullptr);
}
