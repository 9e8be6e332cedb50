#include "run/rows/row_sender.h"

#include <stdlib.h>
#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "io/clock.h"

enum {
	STATEMENT_BYTES = 512 << 10, /* longer statements load no faster */
	FRAME_BYTES = 512,	     /* for what surrounds a statement in a packet, or a row in the binary log */
	STORED_BYTES = 32,	     /* the most by which a stored value is longer than its literal, as a DECIMAL(65) that is 0 */
	SHORT_BYTES = 64,	     /* a value that is no longer than this always stays in its statement */
	EXTRA_VALUES = 2,	     /* that follow a row's own: the length of its generated values, and the offset of its time zone */
};

struct sender {
	struct row_copy *copy;
	const struct row_target *target;
	char *insert;		 /* how each statement begins */
	struct strbuf row;	 /* the values of one row, in parentheses */
	struct strbuf statement; /* that is not sent yet */
	uint64_t logged_bytes;	 /* the most that its rows can take in a binary log */
	bool is_zoned;		 /* each row is read with the offset of the source's time zone at its anchor */
	long offset_minutes;	 /* of the time zone in which the target reads the statement */
};

static void sender_clear(struct sender *sender)
{
	free(sender->insert);
	strbuf_clear(&sender->row);
	strbuf_clear(&sender->statement);
}

static int sender_flush(struct sender *sender, struct error *err)
{
	if (!sender->statement.length)
		return 0;
	_cleanup_(words_clear) struct words statements = row_target_settings(sender->target, sender->offset_minutes);
	words_take(&statements, strbuf_take(&sender->statement));
	sender->logged_bytes = 0;
	return sender->target->run(sender->target->data, &statements, sender->copy->order, err);
}

/* --- One row --- */

/* The statements that put a row's long values into the session's variables. */
struct variables {
	struct words statements;
	uint64_t bytes, longest_bytes; /* of those values */
};

static void variables_clear(struct variables *variables)
{
	words_clear(&variables->statements);
}

/* Adds the statements that give a variable a value, piece by piece. A literal can be twice as long as its bytes. */
static void variable_fill(const struct row_target *target, const char *name, const char *value, size_t length, struct variables *variables)
{
	size_t piece_bytes = (target->packet_bytes - FRAME_BYTES) / 2;
	for (size_t done = 0; done < length; done += piece_bytes) {
		_cleanup_strbuf_ struct strbuf piece = {0};
		size_t left = length - done;
		string_literal_add(&piece, "_binary", value + done, left < piece_bytes ? left : piece_bytes);
		enum statement statement = done ? STATEMENT_ROWS_NEXT_PIECE : STATEMENT_ROWS_FIRST_PIECE;
		words_take(&variables->statements, ROWS_RENDER(target->dialect, statement, {"name", name}, {"value", piece.text}));
	}
	variables->bytes += length;
	if (length > variables->longest_bytes)
		variables->longest_bytes = length;
}

/* Appends a value to the row: as a variable if it is long and `variables` is given, and else as a literal. */
static bool value_add(struct sender *sender, enum column_kind kind, const char *value, size_t length, struct variables *variables)
{
	if (variables && value && length > SHORT_BYTES) {
		_cleanup_free_ char *name = str_printf("@systole_%zu", variables->statements.count);
		if (column_variable_add(&sender->row, kind, value, name)) {
			variable_fill(sender->target, name, value, length, variables);
			return true;
		}
	}
	if (!column_literal_add(&sender->row, kind, value, length))
		return false;
	bool is_moment = kind == COLUMN_TIMESTAMP && value && !str_starts(value, "0000");
	if (is_moment && sender->offset_minutes)
		strbuf_addf(&sender->row, " + INTERVAL %ld MINUTE", sender->offset_minutes);
	return true;
}

/* Replaces sender->row by the values of this row. */
static int row_write(struct sender *sender, const struct sql_row *row, struct variables *variables, struct error *err)
{
	const struct row_copy *copy = sender->copy;
	sender->row.length = 0;
	strbuf_add(&sender->row, "(");
	for (size_t i = 0, sent = 0; i < copy->column_count; i++) {
		const struct copied_column *column = &copy->columns[i];
		if (column->is_generated)
			continue;
		if (sent)
			strbuf_add(&sender->row, ",");
		bool is_missing = sent + EXTRA_VALUES >= row->count;
		if (is_missing || !value_add(sender, column->kind, row->values[sent], row->lengths[sent], variables))
			return error_set(err, OCF_ERR_GENERIC, "the server has sent a malformed value of %s", column->name);
		sent++;
	}
	strbuf_add(&sender->row, ")");
	return 0;
}

/* Returns the most that sender->row can take in a binary log, as text or as a row's image. */
static uint64_t row_logged_bytes(const struct sender *sender, const struct sql_row *row)
{
	uint64_t generated_bytes = number_or(row->values[row->count - EXTRA_VALUES], 0);
	return sender->row.length + generated_bytes + STORED_BYTES * sender->copy->column_count;
}

static int limit_refuse(const char *variable, uint64_t bytes, uint64_t limit_bytes, struct error *err)
{
	error_set(err, OCF_ERR_GENERIC, "one row needs a %s of %llu bytes, and the server has %llu", variable, (unsigned long long)bytes,
		  (unsigned long long)limit_bytes);
	return error_remedy(err, "Raise it on all nodes with SET GLOBAL");
}

/* Sends a row whose literals are too long for one statement. Its long values go ahead in variables, which hold them without escapes.
 * A row that is still too large is not tried: on a table without transactions, the server's refusal would stop all replicas. */
static int long_row_send(struct sender *sender, const struct sql_row *row, struct error *err)
{
	const struct row_target *target = sender->target;
	_cleanup_(variables_clear) struct variables variables = {.statements = row_target_settings(target, sender->offset_minutes)};
	strbuf_clear(&sender->row);
	if (sender_flush(sender, err) || row_write(sender, row, &variables, err))
		return -1;
	uint64_t frame_bytes = strlen(sender->insert) + FRAME_BYTES, packet_bytes = frame_bytes + sender->row.length;
	uint64_t logged_bytes = frame_bytes + row_logged_bytes(sender, row) + variables.bytes;
	if (variables.longest_bytes > packet_bytes)
		packet_bytes = variables.longest_bytes;
	if (packet_bytes > target->packet_bytes)
		return limit_refuse("max_allowed_packet", packet_bytes, target->packet_bytes, err);
	if (target->log_bytes && logged_bytes > target->log_bytes)
		return limit_refuse(target->log_limit, logged_bytes, target->log_bytes, err);
	words_take(&variables.statements, str_printf("%s%s", sender->insert, sender->row.text));
	return target->run(target->data, &variables.statements, sender->copy->order, err);
}

/* Tells whether a statement is well within the target's limits. */
static bool target_takes(const struct row_target *target, uint64_t text_bytes, uint64_t logged_bytes)
{
	bool fits_log = !target->log_bytes || logged_bytes <= target->log_bytes / 2;
	return fits_log && text_bytes + FRAME_BYTES <= target->packet_bytes;
}

static int row_send(void *data, const struct sql_row *row, struct error *err)
{
	struct sender *sender = data;
	if (row->count < EXTRA_VALUES)
		return error_set(err, OCF_ERR_GENERIC, "the server has sent a malformed row");
	const char *offset = sender->is_zoned ? row->values[row->count - 1] : nullptr;
	long offset_minutes = offset ? strtol(offset, nullptr, 10) : sender->offset_minutes;
	if (offset_minutes != sender->offset_minutes && sender_flush(sender, err))
		return -1;
	sender->offset_minutes = offset_minutes;
	if (row_write(sender, row, nullptr, err))
		return -1;
	uint64_t logged_bytes = row_logged_bytes(sender, row), insert_bytes = strlen(sender->insert);
	if (logged_bytes > sender->copy->largest_row_bytes)
		sender->copy->largest_row_bytes = logged_bytes;
	if (!target_takes(sender->target, insert_bytes + sender->row.length, insert_bytes + logged_bytes))
		return long_row_send(sender, row, err);
	uint64_t joined_bytes = sender->statement.length + 1 + sender->row.length;
	bool joins = joined_bytes <= STATEMENT_BYTES && target_takes(sender->target, joined_bytes, sender->logged_bytes + logged_bytes);
	if (!joins && sender_flush(sender, err))
		return -1;
	strbuf_add(&sender->statement, sender->statement.length ? "," : sender->insert);
	strbuf_addn(&sender->statement, sender->row.text, sender->row.length);
	sender->logged_bytes += logged_bytes;
	return 0;
}

/* --- The table --- */

static int table_send(struct sender *sender, struct error *err)
{
	const struct row_copy *copy = sender->copy;
	const struct dialect *dialect = sender->target->dialect;
	_cleanup_strbuf_ struct strbuf names = {0}, readings = {0};
	strbuf_add(&names, "");
	for (size_t i = 0; i < copy->column_count; i++) {
		if (copy->columns[i].is_generated)
			continue;
		_cleanup_free_ char *reading = column_reading(copy->columns[i].kind, copy->columns[i].name);
		strbuf_addf(&names, "%s%s", names.length ? ", " : "", copy->columns[i].name);
		strbuf_addf(&readings, "%s, ", reading);
	}
	bool logs_generated = copy->generated_bytes && sender->target->log_bytes;
	strbuf_addf(&readings, "%s, ", logs_generated ? copy->generated_bytes : "0");
	if (sender->is_zoned)
		strbuf_addf(&readings, "TIMESTAMPDIFF(MINUTE, %s, CONVERT_TZ(%s, '+00:00', @@GLOBAL.time_zone))", copy->anchor,
			    copy->anchor);
	else
		strbuf_add(&readings, "0");
	_cleanup_free_ char *read = str_printf("%s%s", copy->table, row_copy_period(copy));
	_cleanup_free_ char *query = ROWS_RENDER(dialect, STATEMENT_ROWS_READ, {"table", read}, {"columns", readings.text});
	sender->insert = ROWS_RENDER(dialect, STATEMENT_ROWS_INSERT, {"table", copy->destination}, {"columns", names.text});
	if (sql_each(copy->source, query, clock_now_ms() + ROWS_DEADLINE_MS, row_send, sender, err) != SQL_OK)
		return -1;
	return sender_flush(sender, err);
}

int rows_send(struct row_copy *copy, const struct row_target *target, struct error *err)
{
	_cleanup_(sender_clear) struct sender sender = {.copy = copy, .target = target};
	return table_send(&sender, err);
}

/* Deletes the rows that were sent, in statements that fit the target's binary log. TRUNCATE would reset the AUTO_INCREMENT counter. */
static int rows_delete(const struct row_copy *copy, const struct row_target *target, struct error *err)
{
	uint64_t at_once = copy->rows;
	if (target->log_bytes)
		at_once = target->log_bytes / 2 / (copy->largest_row_bytes + 1) + 1;
	_cleanup_free_ char *count = str_printf("%llu", (unsigned long long)at_once);
	_cleanup_free_ char *deletion = ROWS_RENDER(target->dialect, STATEMENT_ROWS_DELETE, {"table", copy->destination}, {"count", count});
	for (uint64_t deleted = 0; deleted < copy->rows; deleted += at_once)
		if (row_target_run(target, deletion, err))
			return -1;
	return 0;
}

int rows_send_in_zone(struct row_copy *copy, const struct row_target *target, struct error *err)
{
	_cleanup_(sender_clear) struct sender sender = {.copy = copy, .target = target, .is_zoned = true};
	return rows_delete(copy, target, err) ? -1 : table_send(&sender, err);
}
