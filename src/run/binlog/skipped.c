#include "run/binlog/skipped.h"

#include "base/parse.h"
#include "base/str.h"
#include "core/dialect/dialect.h"
#include "core/facts/generation.h"
#include "io/log.h"
#include "io/sql.h"
#include "run/node/store.h"

#define SKIPPED "error 1950: the applier has skipped a transaction, because an errant one had taken its number"

static struct gtid_set *own_gtid(const struct server_facts *server, uint64_t sequence)
{
	_cleanup_free_ char *text = str_printf("%llu-%llu-%llu", (unsigned long long)server->domain, (unsigned long long)server->server_id,
					       (unsigned long long)sequence);
	return gtid_set_parse(GTID_FLAVOUR_MARIADB, text);
}

int skipped_errant_from(struct context *ctx, const struct server_facts *server, struct gtid_set **ret, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (dialect_statement(ctx->dialect, STATEMENT_EPOCH_BEGIN)) {
		enum sql_outcome outcome = context_query(ctx, ctx->sql, STATEMENT_EPOCH_BEGIN, &rows, err, NULL);
		if (outcome != SQL_OK && !sql_table_is_missing(ctx->sql, outcome))
			return -1;
	}
	_cleanup_gtid_ struct gtid_set *begin = gtid_set_parse(GTID_FLAVOUR_MARIADB, sql_value(&rows, 0, "found"));
	uint64_t first = gtid_set_sequence(begin, server->domain);
	*ret = first && !sequence_own(begin, server) ? own_gtid(server, first + 1) : NULL;
	return 0;
}

/* Tells whether the server's last own transaction is errant, and replicated ones were committed after it. Stores the result
 * once it is final. The applied position is read first, because the binary log counts a marker before its row can be read. */
static enum tri own_gtid_judge(struct context *ctx, const struct server_facts *server, uint64_t own)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	(void)context_query(ctx, ctx->sql, STATEMENT_POSITION, &rows, &ctx->last, NULL);
	_cleanup_gtid_ struct gtid_set *applied = gtid_set_parse(GTID_FLAVOUR_MARIADB, sql_value(&rows, 0, "position")), *from = NULL;
	if (!applied)
		return TRI_UNKNOWN;
	if (gtid_set_sequence(applied, server->domain) <= own)
		return TRI_NO;
	if (skipped_errant_from(ctx, server, &from, &ctx->last))
		return TRI_UNKNOWN;
	bool errant = gtid_set_contains(server->executed, from);
	_cleanup_free_ char *number = str_printf("%llu", (unsigned long long)own);
	struct error err;
	if (errant && store_write_durably(ctx, note_path(ctx, NOTE_SKIPPED), number, &err))
		log_warning("%s", err.sentence);
	else
		(void)note_set(ctx, NOTE_OWN_GTID, number, NULL);
	return tri_of(errant);
}

/* Finds the number of the errant transaction that was passed, or 0. Each own GTID is judged once, so that a former primary is not asked at
 * each monitor, and neither a later marker nor a later errant transaction changes the result. */
static int passed_find(struct context *ctx, const struct server_facts *server, uint64_t *ret)
{
	_cleanup_free_ char *skipped = NULL, *judged = note_get(ctx, NOTE_OWN_GTID);
	if (note_read(ctx, NOTE_SKIPPED, &skipped, &ctx->last))
		return -1;
	uint64_t own = sequence_own(server->executed, server), noted = number_or(skipped, 0);
	if (noted && noted <= own) {
		*ret = noted;
		return 0;
	}
	if (skipped) { /* the data was replaced */
		note_remove(ctx, NOTE_OWN_GTID);
		note_remove(ctx, NOTE_SKIPPED);
	}
	bool is_due = own && own < gtid_set_sequence(server->executed, server->domain) && own != number_or(judged, 0);
	enum tri passed = is_due ? own_gtid_judge(ctx, server, own) : TRI_NO;
	if (passed == TRI_UNKNOWN)
		return -1;
	*ret = passed == TRI_YES ? own : 0;
	return 0;
}

enum tri skipped_observe(struct context *ctx, struct server_facts *server)
{
	uint64_t errant = 0;
	if (gtid_set_flavour(server->executed) != GTID_FLAVOUR_MARIADB || server->writable == TRI_YES)
		return TRI_NO;
	if (passed_find(ctx, server, &errant)) {
		gtid_set_freep(&server->executed);
		return TRI_UNKNOWN;
	}
	if (!errant)
		return TRI_NO;
	gtid_set_free(server->executed);
	server->executed = own_gtid(server, errant);
	_cleanup_free_ char *why = server->applier_error ? str_printf(SKIPPED ", after %s", server->applier_error) : str_dup(SKIPPED);
	str_set(&server->applier_error, why);
	return TRI_YES;
}
