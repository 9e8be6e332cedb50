#include "run/binlog/uncommitted.h"

#include "base/error.h"
#include "base/str.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "io/files.h"
#include "io/log.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/store.h"

/* As the server says it when its applier tries again: only a copy mends that. */
#define UNCOMMITTED "error 1950: its binary log counts a transaction that could not be written"

void uncommitted_observe(struct context *ctx, struct server_facts *server)
{
	struct sql_rows rows = {0};
	struct error err;
	if (!dialect_statement(ctx->dialect, STATEMENT_COMMITTED))
		return;
	enum presence noted = path_exists(ctx->uncommitted_file);
	if (!server->applier_error && noted == PRESENCE_NO)
		return;
	(void)context_query(ctx, ctx->sql, STATEMENT_COMMITTED, &rows, &ctx->last, NULL);
	_cleanup_gtid_ struct gtid_set *counted = gtid_set_parse(GTID_FLAVOUR_MARIADB, sql_value(&rows, 0, "counted")),
				       *committed = gtid_set_parse(GTID_FLAVOUR_MARIADB, sql_value(&rows, 0, "committed"));
	sql_rows_clear(&rows);
	if (!counted || !committed) {
		gtid_set_freep(&server->executed);
		return;
	}
	if (gtid_set_count(counted) <= gtid_set_count(committed)) {
		store_remove(ctx->uncommitted_file);
		return;
	}
	gtid_set_free(server->executed);
	server->executed = gtid_set_copy(committed);
	/* Until then a commit that is under way looks the same. */
	if (server->applier != THREAD_STOPPED)
		return;
	_cleanup_free_ char *both =
	    server->applier_error ? str_printf(UNCOMMITTED ", after %s", server->applier_error) : str_dup(UNCOMMITTED);
	str_set(&server->applier_error, both);
	if (noted != PRESENCE_YES && store_write_durably(ctx, ctx->uncommitted_file, "", &err))
		log_warning("%s", err.sentence);
}
