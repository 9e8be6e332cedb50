#include "run/cache/scan.h"

#include "base/parse.h"
#include "io/clock.h"

enum {
	PAGES_MIN = 32,
	PAGES_MAX = 2048,
	CHUNK_MS = 200,	      /* a replicated ALTER TABLE waits for a chunk */
	OLD_BLOCKS_MS = 1050, /* InnoDB evicts a scanned page first, unless it is read again after innodb_old_blocks_time */
	ROWS_GUESSED = 100,   /* in a page of a table without statistics */
	IDLE_FACTOR = 1,      /* how much longer than a chunk took it pauses, at least */
	SHARED_FACTOR = 9,    /* and while clients read */
	ACCESS_DENIED = 1142,
};

static uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

/* Takes the key from the rows of STATEMENT_CACHE_COLUMNS, up to a column by which the server cannot order: a prefix or an expression. */
static struct index_key key_of(const struct sql_rows *rows)
{
	struct index_key key = {0};
	for (size_t i = 0; str_equal(sql_value(rows, 0, "own"), "1") && i < least(rows->rows, INDEX_COLUMNS); i++) {
		const char *name = sql_value(rows, i, "name");
		bool repeated = false;
		if (!name || sql_value(rows, i, "prefix"))
			break;
		for (size_t n = 0; n < key.count; n++)
			repeated = repeated || str_equal(key.columns[n], name);
		key.descending[key.count] = str_equal(sql_value(rows, i, "direction"), "D");
		key.nullable[key.count] = str_equal(sql_value(rows, i, "nullable"), "YES");
		if (!repeated)
			key.columns[key.count++] = name;
	}
	return key;
}

/* Returns how many pages the server has read from disk, and notes whether its buffer pool is full. */
static uint64_t pages_read(struct scan *scan)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	uint64_t read = 0;
	(void)context_query(scan->ctx, scan->ctx->sql, STATEMENT_CACHE_STATUS, &rows, &scan->ctx->last, NULL);
	for (size_t i = 0; i < rows.rows; i++)
		if (str_equal(sql_value(&rows, i, "Variable_name"), "Innodb_pages_read"))
			read = number_or(sql_value(&rows, i, "Value"), 0);
		else
			scan->full = number_or(sql_value(&rows, i, "Value"), 0) < scan->pool_pages / 16 + PAGES_MAX;
	return read;
}

static bool clients_read(struct context *ctx)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	const char *administration = ctx->credentials.administration.user;
	(void)context_query(ctx, ctx->sql, STATEMENT_CACHE_READERS, &rows, &ctx->last, "one", administration ? administration : "", "two",
			    ctx->credentials.replication.user, NULL);
	return number_or(sql_value(&rows, 0, "found"), 0) > 0;
}

/* Runs the statement of a chunk, and pauses for as long as the rate and the clients demand. *ret_ms is how long the statement took. */
static enum sql_outcome chunk_read(struct scan *scan, const char *statement, uint64_t pages, uint64_t *ret_ms)
{
	struct context *ctx = scan->ctx;
	uint64_t before = pages_read(scan), began_ms = clock_now_ms();
	enum sql_outcome outcome = sql_run(ctx->sql, statement, began_ms + ctx->answer_ms, &ctx->last);
	uint64_t took_ms = *ret_ms = clock_now_ms() - began_ms, missed = least(pages_read(scan) - before, 2 * pages);
	bool shared = clients_read(ctx), cold = missed > pages / 8, repeats = outcome == SQL_OK && scan->full && missed >= PAGES_MIN / 2;
	scan->chunks++;
	scan->shared_chunks += shared;
	scan->scanned += pages;
	scan->missed += least(missed, pages);
	scan->cached_ms += cold ? 0 : took_ms;
	clock_pause_ms(took_ms * (shared ? SHARED_FACTOR : IDLE_FACTOR));
	clock_pause_ms(clock_left_ms(began_ms + missed * scan->page_bytes * 1000 / (ctx->config.warm_rate << 20)));
	if (!repeats)
		return outcome;
	clock_pause_ms(clock_left_ms(began_ms + took_ms + OLD_BLOCKS_MS));
	return sql_run(ctx->sql, statement, clock_now_ms() + ctx->answer_ms, &ctx->last);
}

static bool chunks_read(struct scan *scan, const struct hot_index *index, const struct index_key *key, uint64_t rows_in_page)
{
	struct context *ctx = scan->ctx;
	uint64_t most = least(PAGES_MAX, (ctx->config.warm_rate << 20) / scan->page_bytes), size = PAGES_MIN, took_ms;
	for (uint64_t left = index->pages, number = 1; left;) {
		uint64_t pages = least(least(size, most), left);
		_cleanup_free_ char *statement = chunk_statement(index, key, number, pages * rows_in_page);
		if (!scan->may_go_on(scan, scan->data))
			return false;
		enum sql_outcome outcome = chunk_read(scan, statement, pages, &took_ms);
		if (outcome == SQL_REFUSED && pages > PAGES_MIN) { /* it may have timed out */
			size = PAGES_MIN;
			continue;
		}
		_cleanup_free_ char *reached = context_found(ctx, ctx->sql, STATEMENT_CACHE_REACHED);
		if (outcome != SQL_OK || number_or(reached, 0) != number++)
			return outcome != SQL_UNKNOWN;
		scan->passed += pages;
		left -= pages;
		size = least(4 * pages, PAGES_MIN + pages * CHUNK_MS / (took_ms + 1));
	}
	return true;
}

static enum sql_outcome index_ask(struct context *ctx, enum statement statement, const struct hot_index *index, struct sql_rows *ret)
{
	return context_query(ctx, ctx->sql, statement, ret, &ctx->last, "schema", index->schema, "table", index->table, "index",
			     index->name, NULL);
}

bool index_scan(struct scan *scan, const struct hot_index *index)
{
	_cleanup_(sql_rows_clear) struct sql_rows columns = {0}, density = {0};
	struct context *ctx = scan->ctx;
	uint64_t passed = scan->passed + index->pages, began_ms = clock_now_ms();
	scan->denied = index_ask(ctx, STATEMENT_CACHE_DENSITY, index, &density) == SQL_REFUSED && sql_errno(ctx->sql) == ACCESS_DENIED;
	if (scan->denied || index_ask(ctx, STATEMENT_CACHE_COLUMNS, index, &columns) == SQL_UNKNOWN ||
	    context_do(ctx, STATEMENT_CACHE_SESSION, &ctx->last, NULL))
		return false;
	scan->cached_ms += clock_now_ms() - began_ms;
	const struct index_key key = key_of(&columns);
	uint64_t rows_in_page = least(number_or(sql_value(&density, 0, "found"), 0), scan->page_bytes / 8);
	if (key.count && !chunks_read(scan, index, &key, rows_in_page ? rows_in_page : ROWS_GUESSED))
		return false;
	scan->passed = passed;
	return true;
}
