#include "run/rows/row_copy.h"

#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/dialect/dialect.h"
#include "core/dialect/dialect_text.h"
#include "io/clock.h"

#define STATEMENT_BYTES (512u << 10) /* well below the smallest usual max_allowed_packet */
#define SERIES_WITH_HISTORY 1011     /* MariaDB 10.11 brought system_versioning_insert_history */

void row_copy_clear(struct row_copy *copy)
{
	for (size_t i = 0; i < copy->column_count; i++)
		free(copy->columns[i].name);
	free(copy->columns);
	free(copy->table);
	free(copy->anchor);
	free(copy->sums);
	*copy = (struct row_copy){0};
}

bool row_copy_has_history(const struct context *ctx)
{
	return ctx->dialect->from.flavour == GTID_FLAVOUR_MARIADB && ctx->series >= SERIES_WITH_HISTORY;
}

/* --- The columns --- */

static struct copied_column *column_add(struct row_copy *copy, const char *name, enum column_kind kind)
{
	copy->columns = mem_grow(copy->columns, copy->column_count + 1, sizeof(*copy->columns));
	copy->columns[copy->column_count] = (struct copied_column){.name = name_quoted(name), .kind = kind};
	return &copy->columns[copy->column_count++];
}

/* Tells whether the expression of a stored generated column has this quoted name of a column. */
static bool is_generated_from(const struct sql_rows *described, const char *name)
{
	for (size_t i = 0; i < described->rows; i++) {
		const char *expression = sql_value(described, i, "expression");
		if (expression && strcasestr(expression, name))
			return true;
	}
	return false;
}

/* Tells whether a column is the start or the end of a row's version. */
static bool is_period(const struct sql_rows *described, size_t row)
{
	const char *expression = sql_value(described, row, "expression");
	return str_equal(expression, "ROW START") || str_equal(expression, "ROW END");
}

int row_copy_open(struct row_copy *copy, const char *schema, const char *name, bool is_versioned, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows described = {0};
	_cleanup_free_ char *quoted_schema = name_quoted(schema), *quoted_name = name_quoted(name);
	bool period_is_named = false;
	copy->table = str_printf("%s.%s", quoted_schema, quoted_name);
	if (context_query(copy->ctx, copy->source, STATEMENT_ROWS_COLUMNS, &described, err, "schema", schema, "name", name, NULL) != SQL_OK)
		return -1;
	if (!described.rows)
		return error_set(err, OCF_ERR_GENERIC, "the server shows no column of %s: it may have been dropped", copy->table);
	copy->with_history = is_versioned && row_copy_has_history(copy->ctx);
	for (size_t i = 0; i < described.rows; i++) {
		const char *column_name = sql_value(&described, i, "name");
		enum column_kind kind = column_kind_of(sql_value(&described, i, "type"), sql_value(&described, i, "definition"));
		if (!column_name)
			return error_set(err, OCF_ERR_GENERIC, "the server shows a column of %s without a name", copy->table);
		if (is_period(&described, i)) {
			/* Versions that are told apart by transaction numbers mean nothing on another server. */
			period_is_named = true;
			copy->with_history &= kind == COLUMN_TIMESTAMP;
			if (copy->with_history)
				column_add(copy, column_name, kind);
			continue;
		}
		struct copied_column *column = column_add(copy, column_name, kind);
		column->is_generated = str_equal(sql_value(&described, i, "is_generated"), "1");
		column->has_literal_default = str_equal(sql_value(&described, i, "has_default"), "1");
		if (kind == COLUMN_TIMESTAMP && !copy->anchor && is_generated_from(&described, column->name))
			copy->anchor = str_dup(column->name);
	}
	for (size_t i = 0; !copy->anchor && i < described.rows; i++)
		copy->anchor = generated_moment(sql_value(&described, i, "expression"));
	if (copy->with_history && !period_is_named) {
		column_add(copy, "row_start", COLUMN_TIMESTAMP);
		column_add(copy, "row_end", COLUMN_TIMESTAMP);
	}
	return 0;
}

/* Returns a statement about a table and a list of its columns. The caller frees. */
static char *statement_about(const struct row_copy *copy, enum statement statement, const char *table, const char *columns)
{
	const struct statement_arg args[] = {{"table", table}, {"columns", columns ? columns : ""}};
	return statement_render(dialect_statement(copy->ctx->dialect, statement), args, ARRAY_LENGTH(args), NULL, NULL);
}

/* Returns a table's name as a query needs it to see all the rows that are copied. The caller frees. */
static char *table_read(const struct row_copy *copy, const char *table)
{
	return str_printf("%s%s", table, copy->with_history ? " FOR SYSTEM_TIME ALL" : "");
}

/* --- The checksums --- */

static char *sums_query(const struct row_copy *copy, const char *table)
{
	_cleanup_strbuf_ struct strbuf sums = {0};
	_cleanup_free_ char *read = table_read(copy, table);
	for (size_t i = 0; i < copy->column_count; i++) {
		_cleanup_free_ char *checksum = column_checksum(copy->columns[i].kind, copy->columns[i].name);
		strbuf_addf(&sums, ", IFNULL(SUM(%s + 1), 0)", checksum); /* + 1: an empty text has the checksum 0, and is not NULL */
	}
	return statement_about(copy, STATEMENT_ROWS_SUMS, read, sums.text);
}

/* Returns the next number of a list of sums as a text, which the caller frees. A sum can have more than 64 bits. */
static char *sum_next(const char **at)
{
	*at += strspn(*at, " ");
	size_t length = strspn(*at, "0123456789");
	*at += length;
	return str_ndup(*at - length, length);
}

int row_copy_sum(struct row_copy *copy, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows answer = {0};
	_cleanup_free_ char *query = sums_query(copy, copy->table);
	if (sql_query(copy->source, query, clock_now_ms() + ROWS_DEADLINE_MS, &answer, err) != SQL_OK)
		return error_wrap(err, "%s cannot be read", copy->table);
	const char *at = sql_value(&answer, 0, "found");
	str_set(&copy->sums, at);
	if (!at || !parse_digits(&at, &copy->rows))
		return error_set(err, OCF_ERR_GENERIC, "the server has not counted the rows of %s", copy->table);
	return 0;
}

struct difference {
	struct strbuf names;	/* of the columns that differ */
	bool is_in_sent_column; /* and not only in generated ones */
};

static void difference_clear(struct difference *difference)
{
	strbuf_clear(&difference->names);
	difference->is_in_sent_column = false;
}

static int sums_compare(const struct row_copy *copy, const struct row_target *target, const char *table, struct difference *ret,
			struct error *err)
{
	_cleanup_free_ char *query = sums_query(copy, table), *sums = NULL;
	if (target->ask(target->data, query, &sums, err))
		return -1;
	const char *here = copy->sums, *there = sums;
	_cleanup_free_ char *wanted_rows = sum_next(&here), *found_rows = sum_next(&there);
	if (!str_equal(wanted_rows, found_rows))
		return error_set(err, OCF_ERR_GENERIC, "the copy of %s has %s rows, and the table had %s", copy->table, found_rows,
				 wanted_rows);
	for (size_t i = 0; i < copy->column_count; i++) {
		_cleanup_free_ char *wanted = sum_next(&here), *found = sum_next(&there);
		if (*wanted && str_equal(wanted, found))
			continue;
		const char *name = copy->columns[i].name;
		strbuf_addf(&ret->names, "%s%.*s", ret->names.length ? ", " : "", (int)strlen(name) - 2, name + 1);
		ret->is_in_sent_column |= !copy->columns[i].is_generated;
	}
	return 0;
}

/* --- The rows --- */

struct sender {
	const struct row_copy *copy;
	const struct row_target *target;
	const char *table;
	char *insert;		 /* how each statement begins */
	struct strbuf statement; /* that is not sent yet */
	bool is_zoned;		 /* each row ends in the offset of the source's time zone at its anchor, in minutes */
	long offset_minutes;	 /* of the time zone in which the target reads the statement */
};

static void sender_clear(struct sender *sender)
{
	free(sender->insert);
	strbuf_clear(&sender->statement);
}

static char *zone_quote(void *unused, const char *zone)
{
	(void)unused;
	return str_printf("'%s'", zone);
}

static int sender_flush(struct sender *sender, struct error *err)
{
	if (!sender->statement.length)
		return 0;
	long minutes = labs(sender->offset_minutes);
	_cleanup_free_ char *zone = str_printf("%c%02ld:%02ld", sender->offset_minutes < 0 ? '-' : '+', minutes / 60, minutes % 60);
	_cleanup_free_ char *settings = statement_render(dialect_statement(sender->copy->ctx->dialect, STATEMENT_ROWS_WRITER),
							 &(struct statement_arg){"zone", zone}, 1, zone_quote, NULL);
	_cleanup_free_ char *statement = strbuf_take(&sender->statement);
	return sender->target->run(sender->target->data, settings, statement, err);
}

static bool value_add(const struct sender *sender, struct strbuf *row, enum column_kind kind, const char *value, size_t length)
{
	if (!column_literal_add(row, kind, value, length))
		return false;
	bool is_moment = kind == COLUMN_TIMESTAMP && value && !str_starts(value, "0000");
	if (is_moment && sender->offset_minutes)
		strbuf_addf(row, " + INTERVAL %ld MINUTE", sender->offset_minutes);
	return true;
}

static int row_send(void *data, const struct sql_row *row, struct error *err)
{
	struct sender *sender = data;
	const struct row_copy *copy = sender->copy;
	_cleanup_strbuf_ struct strbuf values = {0};
	const char *offset = sender->is_zoned ? row->values[row->count - 1] : NULL;
	long offset_minutes = offset ? strtol(offset, NULL, 10) : sender->offset_minutes;
	if (offset_minutes != sender->offset_minutes && sender_flush(sender, err))
		return -1;
	sender->offset_minutes = offset_minutes;
	strbuf_add(&values, "(");
	for (size_t i = 0, sent = 0; i < copy->column_count; i++) {
		const struct copied_column *column = &copy->columns[i];
		if (column->is_generated)
			continue;
		strbuf_add(&values, sent ? "," : "");
		if (sent == row->count || !value_add(sender, &values, column->kind, row->values[sent], row->lengths[sent]))
			return error_set(err, OCF_ERR_GENERIC, "the server has sent a malformed value of %s", column->name);
		sent++;
	}
	strbuf_add(&values, ")");
	if (sender->statement.length + values.length > STATEMENT_BYTES && sender_flush(sender, err))
		return -1;
	strbuf_add(&sender->statement, sender->statement.length ? "," : sender->insert);
	strbuf_addn(&sender->statement, values.text, values.length);
	return 0;
}

static int rows_send(struct sender *sender, struct error *err)
{
	const struct row_copy *copy = sender->copy;
	_cleanup_strbuf_ struct strbuf names = {0}, readings = {0};
	for (size_t i = 0; i < copy->column_count; i++) {
		if (copy->columns[i].is_generated)
			continue;
		_cleanup_free_ char *reading = column_reading(copy->columns[i].kind, copy->columns[i].name);
		strbuf_addf(&names, "%s%s", names.length ? ", " : "", copy->columns[i].name);
		strbuf_addf(&readings, "%s, ", reading);
	}
	if (sender->is_zoned)
		strbuf_addf(&readings, "TIMESTAMPDIFF(MINUTE, %s, CONVERT_TZ(%s, '+00:00', @@GLOBAL.time_zone))", copy->anchor,
			    copy->anchor);
	else
		strbuf_add(&readings, "0");
	_cleanup_free_ char *read = table_read(copy, copy->table), *query = statement_about(copy, STATEMENT_ROWS_READ, read, readings.text);
	free(sender->insert);
	sender->insert = statement_about(copy, STATEMENT_ROWS_INSERT, sender->table, names.text);
	if (sql_each(copy->source, query, clock_now_ms() + ROWS_DEADLINE_MS, row_send, sender, err) != SQL_OK)
		return -1;
	return sender_flush(sender, err);
}

/* Empties the table that this copy has just filled, and sends the rows again, each in the offset that the source's time zone had at its
 * anchor. A stored column such as DATE(created_at) has the value that its writer's time zone gave it, and the target computes it again. */
static int rows_send_in_zone(struct sender *sender, struct error *err)
{
	_cleanup_free_ char *deletion = statement_about(sender->copy, STATEMENT_ROWS_DELETE, sender->table, NULL);
	strbuf_add(&sender->statement, deletion);
	sender->is_zoned = true;
	return sender_flush(sender, err) ? -1 : rows_send(sender, err);
}

/* --- The defaults --- */

static bool default_is_in_doubt(const struct copied_column *column)
{
	return column->has_literal_default && (column->kind == COLUMN_REAL || column->kind == COLUMN_BYTES);
}

/* Makes the statement that sets each misprinted default to the value in this row. */
static int defaults_correct(void *data, const struct sql_row *row, struct error *err)
{
	struct sender *sender = data;
	(void)err;
	for (size_t i = 0, read = 0; i < sender->copy->column_count && read < row->count; i++) {
		const struct copied_column *column = &sender->copy->columns[i];
		if (!default_is_in_doubt(column))
			continue;
		_cleanup_free_ char *literal = column_default_correction(column->kind, row->values[read], row->lengths[read]);
		read++;
		if (!literal)
			continue;
		if (sender->statement.length)
			strbuf_add(&sender->statement, ",");
		else
			strbuf_addf(&sender->statement, "ALTER TABLE %s", sender->table);
		strbuf_addf(&sender->statement, " ALTER COLUMN %s SET DEFAULT %s", column->name, literal);
	}
	return 0;
}

/* SHOW CREATE TABLE prints a FLOAT's default with six digits, and an emoji as a question mark. Later rows would get those values. */
static int defaults_send(struct sender *sender, struct error *err)
{
	const struct row_copy *copy = sender->copy;
	_cleanup_strbuf_ struct strbuf names = {0}, values = {0};
	for (size_t i = 0; i < copy->column_count; i++) {
		const struct copied_column *column = &copy->columns[i];
		if (!default_is_in_doubt(column))
			continue;
		_cleanup_free_ char *preset = str_printf("DEFAULT(%s)", column->name), *reading = column_reading(column->kind, preset);
		strbuf_addf(&values, "%s%s", values.length ? ", " : "", reading);
		strbuf_addf(&names, "%ssource.%s", names.length ? ", " : "", column->name);
	}
	if (!names.length)
		return 0;
	const struct statement_arg args[] = {{"table", copy->table}, {"columns", names.text}, {"values", values.text}};
	_cleanup_free_ char *query =
	    statement_render(dialect_statement(copy->ctx->dialect, STATEMENT_ROWS_DEFAULTS), args, ARRAY_LENGTH(args), NULL, NULL);
	if (sql_each(copy->source, query, clock_now_ms() + ROWS_DEADLINE_MS, defaults_correct, sender, err) != SQL_OK)
		return -1;
	return sender_flush(sender, err);
}

int row_copy_run(struct row_copy *copy, const struct row_target *target, const char *table, char **ret_altered, struct error *err)
{
	_cleanup_(sender_clear) struct sender sender = {.copy = copy, .target = target, .table = table};
	_cleanup_(difference_clear) struct difference difference = {0};
	if (defaults_send(&sender, err) || rows_send(&sender, err))
		return error_wrap(err, "%s cannot be copied", copy->table);
	if (copy->sums && sums_compare(copy, target, table, &difference, err))
		return -1;
	bool only_generated_differ = difference.names.length && !difference.is_in_sent_column;
	if (only_generated_differ && copy->anchor && !copy->with_history) {
		difference_clear(&difference);
		if (rows_send_in_zone(&sender, err) || sums_compare(copy, target, table, &difference, err))
			return -1;
	}
	*ret_altered = str_dup(difference.names.text);
	return 0;
}

int row_copy_keys(const struct row_copy *copy, const struct row_target *target, const char *word, struct error *err)
{
	_cleanup_(sender_clear) struct sender sender = {.copy = copy, .target = target};
	const struct statement_arg args[] = {{"table", copy->table}, {"value", word}};
	_cleanup_free_ char *statement =
	    statement_render(dialect_statement(copy->ctx->dialect, STATEMENT_ROWS_KEYS), args, ARRAY_LENGTH(args), NULL, NULL);
	strbuf_add(&sender.statement, statement);
	return sender_flush(&sender, err) ? error_wrap(err, "the indexes of %s cannot be built", copy->table) : 0;
}
