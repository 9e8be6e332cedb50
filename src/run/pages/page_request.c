#include "run/pages/page_request.h"

#include <ctype.h>
#include <string.h>

#include "base/parse.h"
#include "io/clock.h"
#include "run/tls/peer_session.h"

#define LIMITED_LOCK PAGES_LOCK "-limited"
/* The server writes any other character of a table's name as a code in the name of its file. */
#define PLAIN_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"

enum {
	CONNECT_MS = 5000,
	TABLE_NAME_USED = 48, /* a lock's name has at most 64 characters */
};

/* Returns the name of the lock that asks for a table. `name` is that of the table, or of one of its files. The caller frees. */
static char *table_lock(const char *name)
{
	size_t length = strspn(name, PLAIN_CHARACTERS);
	char *lock = str_printf(PAGES_LOCK ":%.*s", (int)(length < TABLE_NAME_USED ? length : TABLE_NAME_USED), name);
	for (char *at = lock; *at; at++)
		*at = (char)tolower((unsigned char)*at);
	return lock;
}

/* Takes a lock, and tells the number of the session. */
static int lock_take(struct context *ctx, struct page_request *request, const char *name, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(ctx, request->sql, STATEMENT_LOCK_TAKE, &rows, err, "name", name, nullptr) != SQL_OK)
		return -1;
	if (!rows.rows || !str_equal(sql_value(&rows, 0, "taken"), "1"))
		return error_set(err, OCF_ERR_GENERIC, "another `systole compare` is having its pages checked");
	request->number = number_or(sql_value(&rows, 0, "session"), 0);
	return 0;
}

static int limit_take(struct context *ctx, struct page_request *request, const char *table, struct error *err)
{
	if (str_empty(table) || table[strspn(table, PLAIN_CHARACTERS)])
		return 0;
	_cleanup_free_ char *lock = table_lock(table);
	return lock_take(ctx, request, lock, err) || lock_take(ctx, request, LIMITED_LOCK, err) ? -1 : 0;
}

/* A single node may have neither an open port nor a replication account. It is asked through its socket then. */
static int node_connect(struct context *ctx, const struct peer_facts *node, struct sql **ret, struct error *err)
{
	if (context_connect_peer(ctx, node, clock_now_ms() + CONNECT_MS, ret, err) == SQL_OK)
		return 0;
	if (!str_equal(node->name, ctx->config.instance.node) || context_connect(ctx, clock_now_ms() + CONNECT_MS, err) != SQL_OK)
		return -1;
	*ret = ctx->sql;
	ctx->sql = nullptr;
	return 0;
}

int page_request_begin(struct context *ctx, const struct peer_facts *node, const char *table, struct page_request *ret, struct error *err)
{
	struct page_request request = {0};
	/* The request itself comes last, so that a monitor never sees it without its limit. */
	if (node_connect(ctx, node, &request.sql, err) || context_run(ctx, request.sql, STATEMENT_PAGES_SESSION, err, nullptr) != SQL_OK ||
	    limit_take(ctx, &request, table, err) || lock_take(ctx, &request, PAGES_LOCK, err)) {
		page_request_end(&request);
		return -1;
	}
	*ret = request;
	return 0;
}

void page_request_end(struct page_request *request)
{
	sql_close(request->sql);
	*request = (struct page_request){0};
}

/* Tells whether the request has a lock. UNKNOWN: the server does not answer. */
static enum tri request_holds(struct context *ctx, const char *name)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_connect(ctx, clock_now_ms() + CONNECT_MS, &ctx->last) != SQL_OK ||
	    context_query(ctx, ctx->sql, STATEMENT_PAGES_ASKED, &rows, &ctx->last, "name", name, nullptr) != SQL_OK || !rows.rows)
		return TRI_UNKNOWN;
	return tri_of(str_equal(sql_value(&rows, 0, "asked"), "1"));
}

bool page_request_is_limited(struct context *ctx)
{
	return request_holds(ctx, LIMITED_LOCK) == TRI_YES;
}

bool page_request_needs(struct context *ctx, const char *file)
{
	const char *slash = strchr(file, '/');
	/* The system tablespace and the general ones may hold any table. */
	if (!slash)
		return true;
	_cleanup_free_ char *lock = table_lock(slash + 1);
	return request_holds(ctx, lock) != TRI_NO;
}
