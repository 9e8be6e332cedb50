#include "run/rows/table_checks.h"

#include <stdlib.h>
#include <strings.h>

#include "base/server_error.h"
#include "io/clock.h"
#include "run/rows/row_target.h"
#include "run/rows/session_pool.h"

struct table_check {
	const struct context *context; /* for its dialect and its limit of time */
	const char *table;	       /* quoted */
};

static int table_check_run(void *data, struct sql *session, struct error *err)
{
	const struct table_check *check = data;
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	_cleanup_free_ char *statement = ROWS_RENDER(check->context->dialect, STATEMENT_REPLAY_CHECK, {"table", check->table});
	if (sql_query(session, statement, clock_now_ms() + check->context->answer_ms, &rows, err) != SQL_OK)
		return error_wrap(err, "CHECK TABLE %.200s", check->table);
	for (size_t i = 0; i < rows.rows; i++) {
		const char *type = sql_value(&rows, i, "Msg_type");
		if (!type || strcasecmp(type, "error") != 0)
			continue;
		const char *text = sql_value(&rows, i, "Msg_text");
		_cleanup_free_ char *shown = server_error_without_values(text ? text : "");
		return error_set(err, OCF_ERR_GENERIC, "the table %.200s is damaged: %.300s", check->table, shown);
	}
	return 0;
}

static int pool_fill(struct session_pool *pool, const struct context *model, unsigned int width, struct error *err)
{
	for (unsigned int i = 0; i < width && i < SESSION_POOL_MAX; i++) {
		struct context further = *model;
		further.sql = nullptr;
		if (context_connect(&further, clock_now_ms() + model->answer_ms, err) != SQL_OK ||
		    session_pool_grow(pool, further.sql, err))
			return -1;
	}
	return 0;
}

int table_checks_run(struct context *session, unsigned int width, checks_progress *show, uint64_t *ret_count, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows tables = {0};
	if (context_query(session, session->sql, STATEMENT_REPLAY_TABLES, &tables, err, nullptr) != SQL_OK)
		return -1;
	struct session_pool *pool = session_pool_new();
	int rc = pool_fill(pool, session, width, err);
	for (size_t i = 0; i < tables.rows && rc == 0; i++) {
		struct table_check *check = mem_alloc(sizeof(*check));
		*check = (struct table_check){session, sql_value(&tables, i, "name")};
		show("tables checked", i, tables.rows);
		session_pool_add(pool, (struct session_task){.run = table_check_run, .free = free, .data = check});
		rc = session_pool_wait(pool, width, err);
	}
	if (rc == 0)
		rc = session_pool_wait(pool, 0, err);
	session_pool_free(pool);
	if (rc == 0)
		*ret_count = tables.rows;
	return rc;
}
