#include "run/archive/append.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/archive/piece.h"
#include "core/binlog/binlog.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/sql.h"
#include "run/archive/archive.h"
#include "run/node/context.h"

enum {
	LIST_MAX = 4 << 20,   /* bytes of the list of files */
	PIECE_MAX = 64 << 20, /* bytes, and a transaction */
	WAITS_BY_MS = 100,    /* a commit that is in the binary log is counted among those that wait */
	CLOCKS_S = 60,	      /* a replica may give a transaction another time than its source did */
};

/* --- What is committed --- */

static int files_list(struct context *ctx, const char *last, struct names *ret, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	_cleanup_free_ char *text = NULL;
	char *rest = NULL;
	if (context_query(ctx, ctx->sql, STATEMENT_BINLOG_EXPIRY, &rows, err, NULL) != SQL_OK)
		return -1;
	const char *list = sql_value(&rows, 0, "list"), *directory = sql_value(&rows, 0, "directory");
	if (list && directory && file_read(list, LIST_MAX, &text, err))
		return -1;
	for (char *line = text ? strtok_r(text, "\n", &rest) : NULL; line; line = strtok_r(NULL, "\n", &rest)) {
		names_add(ret, *line == '/' ? str_dup(line) : str_printf("%s/%s", directory, line));
		if (str_equal(strrchr(ret->items[ret->count - 1], '/') + 1, last))
			return 0;
	}
	return ret->count && !last ? 0 : error_set(err, OCF_ERR_GENERIC, "the list of the server's binary logs cannot be read");
}

static const char *status_of(const struct sql_rows *rows, const char *name)
{
	for (size_t i = 0; i < rows->rows; i++)
		if (str_equal(sql_value(rows, i, "Variable_name"), name))
			return sql_value(rows, i, "Value");
	return NULL;
}

static bool has_transaction(const char *path, uint64_t end)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	struct binlog binlog = {0};
	struct binlog_event event = {0};
	size_t at = 0;
	(void)file_map(path, &map, NULL);
	while (!event.ends && binlog_next(&binlog, map.bytes, map.size < end ? map.size : end, &at, &event) == BINLOG_WHOLE)
		;
	return event.ends;
}

/* A new file counts as committed up to its head, even while the last commits of the one before wait for their acknowledgement. */
static int rotation_check(struct context *ctx, const struct crop *crop, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (has_transaction(crop->files.items[crop->files.count - 1], crop->end))
		return 0;
	clock_pause_ms(WAITS_BY_MS);
	if (context_query(ctx, ctx->sql, STATEMENT_SEMISYNC_STATUS, &rows, err, NULL) != SQL_OK)
		return -1;
	return number_or(status_of(&rows, "Rpl_semi_sync_master_wait_sessions"), 0)
		   ? error_set(err, OCF_ERR_GENERIC, "commits are waiting for a semi-sync replica")
		   : 0;
}

int crop_observe(struct context *ctx, struct crop *ret, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows committed = {0}, server = {0};
	enum gtid_flavour flavour = ctx->dialect->from.flavour;
	bool by_place = dialect_statement(ctx->dialect, STATEMENT_ARCHIVE_COMMITTED);
	if ((by_place && context_query(ctx, ctx->sql, STATEMENT_ARCHIVE_COMMITTED, &committed, err, NULL) != SQL_OK) ||
	    context_query(ctx, ctx->sql, STATEMENT_OBSERVE, &server, err, NULL) != SQL_OK)
		return -1;
	const char *last = status_of(&committed, "Binlog_snapshot_file");
	struct crop crop = {.limit = gtid_set_parse(flavour, sql_value(&server, 0, "executed")),
			    .purged = gtid_set_parse(flavour, sql_value(&server, 0, "purged")),
			    .end = by_place ? number_or(status_of(&committed, "Binlog_snapshot_position"), 0) : UINT64_MAX,
			    .writable =
				str_equal(sql_value(&server, 0, "read_only"), "0") || str_equal(sql_value(&server, 0, "read_only"), "OFF")};
	int rc = crop.limit && crop.purged && (last || !by_place) ? files_list(ctx, last, &crop.files, err)
								  : error_set(err, OCF_ERR_GENERIC, "the server does not say its position");
	if (rc || (by_place && rotation_check(ctx, &crop, err))) {
		crop_clear(&crop);
		return -1;
	}
	*ret = crop;
	return 0;
}

void crop_clear(struct crop *crop)
{
	names_clear(&crop->files);
	gtid_set_freep(&crop->limit);
	gtid_set_freep(&crop->purged);
}

/* What a copy has brought, MySQL names in no file. */
static struct gtid_set *all_before(const struct crop *crop, size_t file, struct error *err)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	struct binlog binlog = {0};
	struct binlog_event event;
	enum binlog_end end = BINLOG_WHOLE;
	if (file_map(crop->files.items[file], &map, err))
		return NULL;
	for (size_t at = 0; end == BINLOG_WHOLE && !binlog.previous && !binlog.open;)
		end = binlog_next(&binlog, map.bytes, map.size, &at, &event);
	struct gtid_set *before = binlog_previous(&binlog);
	if (gtid_set_add(before, crop->purged))
		return before;
	gtid_set_free(before);
	error_set(err, OCF_ERR_GENERIC, "%s %s", crop->files.items[file],
		  end == BINLOG_TORN ? "is damaged" : "is encrypted, and only plain binary logs can be archived");
	return NULL;
}

struct gtid_set *crop_start(const struct crop *crop, struct error *err)
{
	return all_before(crop, crop->files.count - 1, err);
}

/* Tells whether a file has the tip's transaction. Two MariaDB clusters give the same GTIDs, so there its second must agree, too. */
static bool file_has_tip(const char *path, const struct piece *tip)
{
	_cleanup_(file_unmap) struct file_map map = {0};
	struct binlog binlog = {0};
	struct binlog_event event;
	char gtid[BINLOG_GTID_TEXT];
	(void)file_map(path, &map, NULL);
	for (size_t at = 0; binlog_next(&binlog, map.bytes, map.size, &at, &event) == BINLOG_WHOLE;) {
		if (!event.ends)
			continue;
		binlog_gtid_format(&binlog.gtid, gtid);
		if (str_equal(gtid, tip->last))
			return binlog.gtid.flavour != GTID_FLAVOUR_MARIADB || event.time_s == tip->time_s;
	}
	return false;
}

bool crop_continues(const struct crop *crop, const struct piece *tip)
{
	_cleanup_gtid_ struct gtid_set *last = gtid_set_parse(gtid_set_flavour(crop->limit), tip->last);
	bool adjoins = false;
	if (!gtid_set_reaches(crop->limit, tip->after))
		return false;
	for (size_t file = crop->files.count; file-- > 0;) {
		_cleanup_gtid_ struct gtid_set *before = all_before(crop, file, NULL);
		if (!before)
			return false;
		if (*tip->last && !gtid_set_reaches(before, last))
			return file_has_tip(crop->files.items[file], tip);
		adjoins = adjoins || (gtid_set_contains(before, tip->after) && gtid_set_reaches(tip->after, before));
	}
	return adjoins;
}

/* --- Pieces of it --- */

struct reaper {
	const struct crop *crop;
	const struct timeline *timeline;
	struct tip *tip;
	struct file_map map;
	const struct gtid_set *before; /* that file */
	struct piece piece;	       /* that is being gathered; `after` NULL: none */
	struct file_map *parts;	       /* its transactions in the file */
	size_t part_count, bytes;
	size_t seen_at; /* the end of the transaction before */
	size_t done_at; /* no transaction in front of this place is left for later */
	bool passed_over, at_limit, diverged;
};

static void part_add(struct reaper *reaper, size_t from, size_t to)
{
	struct file_map *last = reaper->part_count ? &reaper->parts[reaper->part_count - 1] : NULL;
	reaper->bytes += to - from;
	if (last && last->bytes + last->size == reaper->map.bytes + from) {
		last->size += to - from;
		return;
	}
	reaper->parts = mem_grow(reaper->parts, reaper->part_count + 1, sizeof(*reaper->parts));
	reaper->parts[reaper->part_count++] = (struct file_map){reaper->map.bytes + from, to - from};
}

static int piece_end(struct reaper *reaper, struct error *err)
{
	const struct file_map head = {reaper->map.bytes, binlog_head(reaper->map.bytes, reaper->map.size)};
	return reaper->piece.after ? tip_add(reaper->timeline, reaper->tip, &reaper->piece, &head, reaper->parts, reaper->part_count, err)
				   : 0;
}

/* MariaDB gives a number again after a restore, and its server may be the same; but then it is younger than the archive. */
static bool replaces_tip(const struct reaper *reaper, const struct binlog_gtid *gtid, const struct gtid_set *one, uint64_t time_s)
{
	const struct piece *tip = &reaper->tip->piece;
	uint64_t newest_s = tip->time_s > reaper->timeline->until_s ? tip->time_s : reaper->timeline->until_s;
	if (gtid->flavour != GTID_FLAVOUR_MARIADB || !*tip->last || number_or(strrchr(tip->last, '-') + 1, 0) != gtid->sequence)
		return false;
	_cleanup_gtid_ struct gtid_set *last = gtid_set_parse(GTID_FLAVOUR_MARIADB, tip->last);
	return gtid_set_reaches(one, last) && (!gtid_set_contains(one, last) || time_s > newest_s + CLOCKS_S);
}

/* MariaDB's replicas apply domains in an order of their own. So among the transactions to take may stand some that the history has, and some
 * beyond the limit. */
static int transaction_take(struct reaper *reaper, const struct binlog *binlog, uint64_t time_s, size_t end, struct error *err)
{
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(&binlog->gtid);
	struct piece *piece = &reaper->piece;
	/* With what stands between two transactions, such as an incident. */
	size_t from = piece->after ? reaper->seen_at : (size_t)binlog->begins_at;
	reaper->seen_at = end;
	if (!one)
		return error_set(err, OCF_ERR_GENERIC, "the binary log has a transaction without a GTID");
	reaper->diverged = replaces_tip(reaper, &binlog->gtid, one, time_s);
	if (reaper->diverged)
		return 0;
	if (!gtid_set_reaches(reaper->crop->limit, one)) {
		reaper->passed_over = true;
		reaper->at_limit = binlog->gtid.flavour != GTID_FLAVOUR_MARIADB ||
				   gtid_set_reaches(piece->after ? piece->after : reaper->tip->piece.after, reaper->crop->limit);
		return 0;
	}
	if (!reaper->passed_over)
		reaper->done_at = end;
	if (gtid_set_reaches(reaper->tip->piece.after, one))
		return 0;
	if (!piece->after) {
		*piece =
		    (struct piece){.before = gtid_set_copy(reaper->tip->piece.after), .after = gtid_set_copy(reaper->tip->piece.after)};
		binlog_gtid_format(&binlog->gtid, piece->first);
		reaper->part_count = reaper->bytes = 0;
	}
	part_add(reaper, from, end);
	gtid_set_add(piece->after, one);
	binlog_gtid_format(&binlog->gtid, piece->last);
	piece->time_s = time_s;
	return reaper->bytes >= PIECE_MAX ? piece_end(reaper, err) : 0;
}

/* Name and inode may come again after RESET MASTER. */
static char *furrow_name(const struct reaper *reaper, const char *path)
{
	_cleanup_free_ char *identity = path_identity(path), *tip = gtid_set_format(reaper->tip->piece.after),
			    *before = gtid_set_format(reaper->before);
	return str_printf("%s %s %s %s %s", path, identity, before, reaper->timeline->dir, tip);
}

/* What a crash has torn ends it; the next file says whether anything is missing then. */
static int file_reap(struct reaper *reaper, const char *path, uint64_t end, struct furrow *furrow, struct error *err)
{
	_cleanup_free_ char *name = furrow_name(reaper, path);
	struct binlog binlog = {0};
	struct binlog_event event;
	size_t at = 0;
	if (file_map(path, &reaper->map, err))
		return -1;
	size_t size = reaper->map.size < end ? reaper->map.size : (size_t)end;
	int rc = 0;
	if (binlog_next(&binlog, reaper->map.bytes, size, &at, &event) == BINLOG_WHOLE && str_equal(name, furrow->of))
		at = furrow->at;
	reaper->done_at = at;
	while (rc == 0 && !reaper->at_limit && !reaper->diverged &&
	       binlog_next(&binlog, reaper->map.bytes, size, &at, &event) == BINLOG_WHOLE)
		rc = event.ends ? transaction_take(reaper, &binlog, event.time_s, at, err) : 0;
	if (rc == 0 && end != UINT64_MAX && at < end && !reaper->at_limit && !reaper->diverged)
		rc = error_set(err, OCF_ERR_GENERIC, "%s is damaged at byte %zu: FLUSH BINARY LOGS lets a replica archive the rest", path,
			       at);
	rc = rc || reaper->diverged ? rc : piece_end(reaper, err);
	if (rc == 0) {
		free(furrow->of);
		*furrow = (struct furrow){.of = furrow_name(reaper, path), .at = reaper->done_at};
	}
	piece_clear(&reaper->piece);
	free(reaper->parts);
	reaper->parts = NULL;
	file_unmap(&reaper->map);
	return rc;
}

/* The newest file in front of which the history lacks nothing; else the oldest. */
static int file_choose(const struct crop *crop, const struct gtid_set *tip, size_t *ret, struct error *err)
{
	for (*ret = crop->files.count - 1; *ret > 0; --*ret) {
		_cleanup_gtid_ struct gtid_set *before = all_before(crop, *ret, err);
		if (!before || gtid_set_reaches(tip, before))
			return before ? 0 : -1;
	}
	return 0;
}

int harvest(const struct crop *crop, const struct timeline *timeline, struct tip *tip, struct furrow *furrow, struct harvest *ret,
	    struct error *err)
{
	struct reaper reaper = {.crop = crop, .timeline = timeline, .tip = tip};
	size_t file;
	*ret = (struct harvest){0};
	if (file_choose(crop, tip->piece.after, &file, err))
		return -1;
	for (; file < crop->files.count && !reaper.at_limit && !reaper.diverged; file++) {
		_cleanup_gtid_ struct gtid_set *before = all_before(crop, file, err);
		if (!before)
			return -1;
		if (!gtid_set_reaches(tip->piece.after, before)) {
			ret->missing = gtid_set_reaches(tip->piece.after, crop->limit) ? NULL : gtid_set_copy(before);
			return 0;
		}
		reaper.before = before;
		reaper.diverged = gtid_set_reaches(before, tip->piece.after) && !gtid_set_contains(before, tip->piece.after);
		if (!reaper.diverged &&
		    file_reap(&reaper, crop->files.items[file], file + 1 < crop->files.count ? UINT64_MAX : crop->end, furrow, err))
			return -1;
	}
	ret->diverged = reaper.diverged;
	if (!reaper.diverged && crop->end == UINT64_MAX && !gtid_set_reaches(tip->piece.after, crop->limit))
		ret->missing = gtid_set_copy(crop->limit);
	return 0;
}
