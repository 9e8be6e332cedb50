#include "run/restore/joining.h"

#include "base/parse.h"
#include "core/dialect/dialect.h"
#include "io/spare.h"
#include "io/sql.h"
#include "run/restore/expansion.h"

enum {
	/* A round runs alone, so rounds of a few transactions between others would leave appliers idle. */
	STREAK_FOR_ROUND = 4,
	/* Waiting for the server and reading its tables costs about as much as so many transactions, and so many more for each table. */
	READING_COST = 200,
	READING_COST_PER_TABLE = 2,
};

int joining_begin(struct joining *joining, struct context *session, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows unusual = {0};
	joining->round.groups = &joining->groups;
	if (context_query(session, session->sql, STATEMENT_REPLAY_UNUSUAL, &unusual, err, nullptr) != SQL_OK)
		return -1;
	joining->lanes = unusual.rows ? 0 : spare_measure().processors;
	return 0;
}

void joining_follow(struct joining *joining, const struct traits *traits)
{
	const bool might_join = !traits->fragile && !traits->has_statement;
	joining->streak = might_join ? joining->streak + 1 : 0;
	if (traits->redefines) {
		joining->knows_tables = false;
		joining->missed = 0;
	}
	if (!joining->knows_tables && joining->streak >= STREAK_FOR_ROUND)
		joining->missed++;
}

bool joining_wants_tables(const struct joining *joining)
{
	const bool could_join = joining->lanes && joining->streak >= STREAK_FOR_ROUND;
	return could_join && !joining->knows_tables && joining->missed >= READING_COST + READING_COST_PER_TABLE * joining->groups.count;
}

static struct grouped_table *table_of_row(const struct table_groups *groups, const struct sql_rows *rows, size_t row)
{
	return table_groups_find(groups, sql_value(rows, row, "db"), sql_value(rows, row, "name"));
}

/* Notes unique keys, of which MariaDB's long ones have a hidden virtual column. An index of long prefixes forbids net changes too, because
 * the result of several updates may not fit an undo page. With any other special index a table is not plain.
 * A FULLTEXT index, for one, loses a row that one statement changes several times. */
static void indexes_note(struct table_groups *groups, const struct sql_rows *indexes)
{
	for (size_t i = 0; i < indexes->rows; i++) {
		struct grouped_table *table = table_of_row(groups, indexes, i);
		const char *kind = sql_value(indexes, i, "kind");
		if (!table)
			continue;
		if (str_equal(kind, "PRIMARY"))
			table->has_primary_key = true;
		else if (str_equal(kind, "BTREE"))
			table->has_independent_rows = false;
		else if (str_equal(kind, "HASH"))
			table->has_virtual_column = true;
		else
			table->is_plain = false;
	}
}

static void columns_note(struct table_groups *groups, const struct sql_rows *columns)
{
	for (size_t i = 0; i < columns->rows; i++) {
		struct grouped_table *table = table_of_row(groups, columns, i);
		const char *kind = sql_value(columns, i, "kind");
		uint64_t place;
		if (!table)
			continue;
		if (str_equal(kind, "VIRTUAL"))
			table->has_virtual_column = true;
		else if (str_equal(kind, "PRIMARY") && parse_u64(sql_value(columns, i, "place"), 1, 64, &place))
			table->key_columns |= UINT64_C(1) << (place - 1);
		else
			table->has_independent_rows = false;
	}
}

int joining_read_tables(struct joining *joining, struct context *session, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows tables = {0}, indexes = {0}, columns = {0}, keys = {0};
	struct table_groups *groups = &joining->groups;
	if (context_query(session, session->sql, STATEMENT_REPLAY_PLAIN, &tables, err, nullptr) != SQL_OK ||
	    context_query(session, session->sql, STATEMENT_REPLAY_INDEXES, &indexes, err, nullptr) != SQL_OK ||
	    context_query(session, session->sql, STATEMENT_REPLAY_COLUMNS, &columns, err, nullptr) != SQL_OK ||
	    context_query(session, session->sql, STATEMENT_REPLAY_REFERENCES, &keys, err, nullptr) != SQL_OK)
		return -1;
	table_groups_clear(groups);
	for (size_t i = 0; i < tables.rows; i++)
		table_groups_add(groups, sql_value(&tables, i, "db"), sql_value(&tables, i, "name"),
				 str_equal(sql_value(&tables, i, "plain"), "1"));
	table_groups_sort(groups);
	indexes_note(groups, &indexes);
	columns_note(groups, &columns);
	for (size_t i = 0; i < keys.rows; i++)
		table_groups_link(groups, table_of_row(groups, &keys, i),
				  table_groups_find(groups, sql_value(&keys, i, "parent_db"), sql_value(&keys, i, "parent")));
	table_groups_settle(groups);
	joining->knows_tables = true;
	return 0;
}

struct offering {
	struct round_offer offer;
	const struct omitting *omitting;
};

static void event_offer(const struct binlog_event *event, void *data)
{
	struct offering *offering = data;
	round_offer_event(&offering->offer, event, omitting_masks(offering->omitting, event));
}

bool joining_take(struct joining *joining, const struct opened_piece *piece, const struct omitting *omitting)
{
	if (!joining->lanes || !joining->knows_tables || joining->streak < STREAK_FOR_ROUND)
		return false;
	struct offering offering = {round_offer_begin(&joining->round, &piece->binlog), omitting};
	if (transaction_expand(piece, event_offer, &offering, &(struct error){0}))
		offering.offer.is_refused = true;
	if (round_offer_end(&offering.offer))
		return true;
	joining->streak = 0;
	return false;
}

void joining_clear(struct joining *joining)
{
	round_clear(&joining->round);
	table_groups_clear(&joining->groups);
}
