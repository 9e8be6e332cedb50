#include "run/binlog/relay_listing.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/binlog/binlog_bytes.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "io/files.h"
#include "io/sql.h"

enum {
	PAGE_EVENTS = 10000,
	ERROR_UNREADABLE = 1220, /* the server's, for an event that it cannot read or decrypt, or that is above max_allowed_packet */
	PACKET_LIMIT_MIN = 1024, /* of that variable */
};

/* The columns of SHOW RELAYLOG EVENTS. Its rows are not held in memory, because one statement may have a gigabyte, and so have no names. */
enum column {
	COLUMN_POSITION = 1,
	COLUMN_TYPE = 2,
	COLUMN_SOURCE_END = 4,
	COLUMN_INFO = 5,
};

struct page {
	struct relay_listing *listing;
	size_t rows;
	bool decrypts;	/* the next row is of an encrypted event */
	bool decrypted; /* one was listed, so the server has the right key */
};

static int row_take(void *data, const struct sql_row *row, struct error *err)
{
	struct page *page = data;
	struct relay_listing *listing = page->listing;
	uint64_t offset;
	if (row->count <= COLUMN_INFO || !parse_u64(row->values[COLUMN_POSITION], 1, UINT64_MAX, &offset))
		return error_set(err, OCF_ERR_GENERIC, "the server lists an event without a position");
	const struct listed_event event = {.offset = offset,
					   .source_end = number_or(row->values[COLUMN_SOURCE_END], 0),
					   .type = row->values[COLUMN_TYPE] ? row->values[COLUMN_TYPE] : "",
					   .info = row->values[COLUMN_INFO] ? row->values[COLUMN_INFO] : ""};
	page->rows++;
	page->decrypted = page->decrypts;
	page->decrypts = page->decrypts || str_equal(event.type, "Start_encryption");
	/* The server does not say where the next event begins, so each page begins with the last event of the one before. */
	if (offset <= listing->last_at)
		return 0;
	if (!listing->take(&event, listing->data))
		return error_set(err, OCF_ERR_GENERIC, "the server lists a transaction without a GTID");
	listing->last_at = offset;
	return 0;
}

static char *quote(void *sql, const char *text)
{
	return sql_quote(sql, text);
}

/* Returns where MariaDB's event at an offset ends, or 0 if it is incomplete. */
static uint64_t event_end(const struct context *ctx, const struct relay_listing *listing, uint64_t at)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	if (!at || ctx->dialect->from.flavour != GTID_FLAVOUR_MARIADB || file_map(listing->path, &map, nullptr))
		return 0;
	return encrypted_end(map.bytes, map.size, (size_t)at);
}

/* Tells whether an event is complete, and may be too large for the server to list. Such an event has rows, and neither begins nor ends a
 * transaction, so it can be passed over. Taken for a torn end, it would hide all commits behind it. */
static bool event_is_large(const struct context *ctx, const struct relay_listing *listing, uint64_t at)
{
	return event_end(ctx, listing, at) > at + PACKET_LIMIT_MIN;
}

/* Goes on behind an event that the server has refused, if that was for its size. Otherwise the file ends there. */
static void refusal_judge(const struct context *ctx, struct relay_listing *listing)
{
	uint64_t refused_at = event_end(ctx, listing, listing->last_at);
	bool goes_on = event_is_large(ctx, listing, refused_at);
	if (goes_on)
		listing->last_at = refused_at;
	listing->end = goes_on ? BINLOG_ENCRYPTED : BINLOG_TORN;
}

int relay_listing_advance(struct context *ctx, struct relay_listing *listing, struct error *err)
{
	const char *name = basename(listing->path);
	bool passes_over = event_is_large(ctx, listing, listing->last_at);
	uint64_t from_at = passes_over ? event_end(ctx, listing, listing->last_at) : listing->last_at;
	_cleanup_free_ char *from = str_printf("%llu", (unsigned long long)(from_at ? from_at : MAGIC_BYTES)),
			    *most = str_printf("%d", PAGE_EVENTS);
	const struct statement_arg args[] = {
	    {.name = "file", .text = name}, {.name = "position", .text = from}, {.name = "count", .text = most}};
	_cleanup_free_ char *query =
	    statement_render(dialect_statement(ctx->dialect, STATEMENT_RELAY_EVENTS), args, countof(args), quote, ctx->sql);
	const uint64_t before = listing->last_at;
	struct page page = {.listing = listing, .decrypts = before || ctx->dialect->from.flavour == GTID_FLAVOUR_MYSQL};
	page.decrypted = passes_over;
	enum sql_outcome outcome = sql_each(ctx->sql, query, ctx->deadline_ms, row_take, &page, err);
	/* MySQL lists all events of a compressed transaction with one offset. */
	if (outcome == SQL_OK && page.rows >= PAGE_EVENTS && listing->last_at == before)
		return error_set(err, OCF_ERR_GENERIC, "%s has a compressed transaction that is too large to be listed", name);
	if (outcome == SQL_OK)
		listing->end = page.rows < PAGE_EVENTS ? BINLOG_WHOLE : BINLOG_ENCRYPTED;
	else if (outcome == SQL_REFUSED && sql_errno(ctx->sql) == ERROR_UNREADABLE && page.decrypted)
		refusal_judge(ctx, listing);
	else
		return error_wrap(err, "the server cannot read its encrypted relay log %s", name);
	return 0;
}
