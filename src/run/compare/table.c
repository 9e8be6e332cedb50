#include "run/compare/table.h"

#include <stdlib.h>
#include <string.h>

#include "base/str.h"
#include "core/compare/definition.h"
#include "core/dialect/dialect_text.h"
#include "core/objects/printed.h"
#include "run/compare/positions.h"

enum {
	HOLD_IDLE_S = 1
};

void compared_table_name(struct compared_table *table, const char *schema, const char *name)
{
	_cleanup_free_ char *quoted_schema = name_quoted(schema), *quoted_name = name_quoted(name);
	compared_table_clear(table);
	table->schema = str_dup(schema);
	table->name = str_dup(name);
	table->quoted = str_printf("%s.%s", quoted_schema, quoted_name);
	table->args[0] = (struct statement_arg){"schema", table->schema};
	table->args[1] = (struct statement_arg){"name", table->name};
	table->args[2] = (struct statement_arg){"table", table->quoted};
}

void table_forget(struct compared_table *table)
{
	str_set(&table->printed, nullptr);
	layout_clear(&table->layout);
	table->alike = 0;
}

void compared_table_clear(struct compared_table *table)
{
	table_forget(table);
	free(table->schema);
	free(table->name);
	free(table->quoted);
	free(table->engine);
	*table = (struct compared_table){0};
}

/* --- What a server says of the table --- */

enum table_kind {
	TABLE_UNKNOWN = 0, /* the server could not read the definition, perhaps for a lock */
	TABLE_UNLISTED,	   /* which does not prove that it is missing */
	TABLE_NONE,	   /* a view or a sequence */
	TABLE_OTHER_ENGINE,
	TABLE_COMPARED,
};

static const char *engine_answered(const struct session *session)
{
	return sql_value(&session->answer, 0, "engine");
}

/* Reads the answer to QUERY_ENGINE. */
static enum table_kind kind_answered(const struct session *session)
{
	const char *engine = engine_answered(session), *type = sql_value(&session->answer, 0, "type");
	if (session->answer.rows == 0)
		return TABLE_UNLISTED;
	if (str_equal(type, "VIEW") || str_equal(type, "SEQUENCE"))
		return TABLE_NONE;
	if (!engine || session->answer.rows > 1)
		return TABLE_UNKNOWN;
	return engine_is_compared(engine) ? TABLE_COMPARED : TABLE_OTHER_ENGINE;
}

static uint64_t nodes_of_kind(const struct sessions *sessions, uint64_t nodes, enum table_kind kind)
{
	uint64_t found = 0;
	FOR_EACH_NODE (i, nodes)
		if (kind_answered(&sessions->nodes[i]) == kind)
			found |= NODE_BIT(i);
	return found;
}

/* Reads the answer to QUERY_PRINT. The caller frees. */
static char *printed_answered(const struct session *session)
{
	const char *printed = sql_value(&session->answer, 0, "Create Table");
	return printed ? definition_without_counter(printed) : nullptr;
}

static bool was_refused_as_missing(const struct session *session)
{
	return session->refusal == 1049 || session->refusal == 1146;
}

/* A definition, and the answers that its texts are in. */
struct description {
	struct definition definition;
	char *printed;
	struct sql_rows column_rows, index_rows;
	struct defined_column *columns;
	struct index_part *parts;
};

static void description_clear(struct description *description)
{
	free(description->printed);
	sql_rows_clear(&description->column_rows);
	sql_rows_clear(&description->index_rows);
	free(description->columns);
	free(description->parts);
}

static const char *text_or_empty(const struct sql_rows *rows, size_t row, const char *column)
{
	const char *text = sql_value(rows, row, column);
	return text ? text : "";
}

static void description_parse(struct description *description, enum gtid_flavour flavour)
{
	const struct sql_rows *columns = &description->column_rows, *parts = &description->index_rows;
	description->columns = mem_alloc((columns->rows + 1) * sizeof(*description->columns));
	description->parts = mem_alloc((parts->rows + 1) * sizeof(*description->parts));
	for (size_t i = 0; i < columns->rows; i++)
		description->columns[i] = (struct defined_column){.name = text_or_empty(columns, i, "name"),
								  .data_type = text_or_empty(columns, i, "data_type"),
								  .column_type = text_or_empty(columns, i, "column_type"),
								  .charset = sql_value(columns, i, "charset"),
								  .collation = sql_value(columns, i, "collation_name"),
								  .extra = sql_value(columns, i, "extra"),
								  .expression = sql_value(columns, i, "expression"),
								  .default_text = sql_value(columns, i, "default_text"),
								  .is_nullable = !str_equal(sql_value(columns, i, "nullable"), "NO")};
	for (size_t i = 0; i < parts->rows; i++)
		description->parts[i] = (struct index_part){.index = text_or_empty(parts, i, "name"),
							    .column = sql_value(parts, i, "part"),
							    .type = text_or_empty(parts, i, "type"),
							    .prefix = sql_value(parts, i, "prefix"),
							    .is_unique = str_equal(sql_value(parts, i, "repeats"), "0"),
							    .is_descending = str_equal(sql_value(parts, i, "direction"), "D"),
							    .is_visible = str_equal(sql_value(parts, i, "visible"), "1")};
	description->definition = (struct definition){.flavour = flavour,
						      .printed = description->printed,
						      .columns = description->columns,
						      .column_count = columns->rows,
						      .parts = description->parts,
						      .part_count = parts->rows};
}

/* Reads the definition on one server: the reference, or the only one of `nodes`. The printed text comes first, so that definition_hold()
 * notices DDL between the three answers. */
static uint64_t describe(struct sessions *sessions, uint64_t nodes, struct session *server, const struct compared_table *table,
			 struct description *ret)
{
	enum asked asked = server == &sessions->reference ? ASK_REFERENCE : ASK_NODES;
	nodes = sessions_query(sessions, nodes, asked, QUERY_PRINT, table->args);
	ret->printed = printed_answered(server);
	nodes = sessions_query(sessions, nodes, asked, QUERY_COLUMNS, table->args);
	ret->column_rows = session_answer_take(server);
	nodes = sessions_query(sessions, nodes, asked, QUERY_INDEXES, table->args);
	ret->index_rows = session_answer_take(server);
	description_parse(ret, server->version.flavour);
	if (ret->printed && ret->column_rows.rows)
		return nodes;
	sessions_drop(sessions, nodes, UNCOMPARED_LOCKED, nullptr);
	return 0;
}

static uint64_t definition_hold(struct sessions *sessions, uint64_t nodes, const struct compared_table *table)
{
	nodes = sessions_query(sessions, nodes, ASK_REFERENCE, QUERY_HOLD, table->args);
	nodes = sessions_query(sessions, nodes, ASK_REFERENCE, QUERY_PRINT, table->args);
	_cleanup_free_ char *printed = printed_answered(&sessions->reference);
	if (str_equal(printed, table->printed))
		return nodes;
	sessions_drop(sessions, nodes, UNCOMPARED_LOCKED, nullptr);
	return 0;
}

/* Locks the whole table on the reference, which stands in for the lock on a row. */
static uint64_t table_lock(struct sessions *sessions, uint64_t nodes, const struct compared_table *table)
{
	struct session *reference = &sessions->reference;
	uint64_t locked = sessions_query(sessions, nodes, ASK_REFERENCE, QUERY_LOCK, table->args);
	if (nodes && !locked && reference->cause == UNCOMPARED_DENIED)
		sessions_drop(sessions, nodes, UNCOMPARED_CHANGING,
			      "the replication account lacks LOCK TABLES; `systole accounts` grants it");
	reference->has_table_lock = locked;
	locked = sessions_query(sessions, locked, ASK_REFERENCE, QUERY_ALL_LOGGED, nullptr);
	if (str_equal(session_found(reference), "1"))
		return locked;
	sessions_drop(sessions, locked, UNCOMPARED_CHANGING, nullptr);
	return 0;
}

uint64_t table_hold(struct sessions *sessions, uint64_t nodes, const struct compared_table *table)
{
	if (!str_equal(table->engine, "InnoDB"))
		nodes = table_lock(sessions, nodes, table);
	return definition_hold(sessions, nodes, table);
}

/* --- Proofs --- */

/* Reads how one node's table differs from `wanted` into *ret_difference, which stays NULL if it does not. */
static uint64_t difference_read(struct sessions *sessions, uint64_t node, struct session *server, const struct compared_table *table,
				const struct description *wanted, char **ret_difference)
{
	_cleanup_(description_clear) struct description found = {0};
	if (!sessions_query(sessions, node, ASK_NODES, QUERY_ENGINE, table->args))
		return 0;
	enum table_kind kind = kind_answered(server);
	bool has_engine = kind == TABLE_OTHER_ENGINE || kind == TABLE_COMPARED;
	if (kind == TABLE_NONE || (has_engine && !str_equal(engine_answered(server), table->engine))) {
		*ret_difference = str_printf("it is not %s %s table", strchr("AI", *table->engine) ? "an" : "a", table->engine);
		return node;
	}
	/* information_schema answers with too few rows for a table that it could not lock. */
	if (!sessions_begin(sessions, node, ASK_NODES, QUERY_BEGIN, HOLD_IDLE_S))
		return 0;
	if (!sessions_query(sessions, node, ASK_NODES, QUERY_HOLD, table->args)) {
		if (!was_refused_as_missing(server))
			return 0;
		*ret_difference = str_dup("the table is missing");
		return node;
	}
	if (!describe(sessions, node, server, table, &found))
		return 0;
	*ret_difference = definition_difference(&wanted->definition, &found.definition);
	if (!*ret_difference && table->is_whole)
		*ret_difference = printed_table_difference(wanted->printed, found.printed);
	return node;
}

/* Compares one node's definition while the reference's is held still. Returns the node if that has given an answer. */
static uint64_t definition_pin(struct sessions *sessions, size_t index, const struct compared_table *table, char **ret_difference)
{
	_cleanup_(description_clear) struct description wanted = {0};
	uint64_t node = positions_await(sessions, NODE_BIT(index));
	node = sessions_begin(sessions, node, ASK_REFERENCE, QUERY_BEGIN, HOLD_IDLE_S);
	node = definition_hold(sessions, node, table);
	node = describe(sessions, node, &sessions->reference, table, &wanted);
	node = positions_await_held(sessions, node);
	node = difference_read(sessions, node, &sessions->nodes[index], table, &wanted, ret_difference);
	/* The hold does not keep a foreign key's parent from being renamed, which changes the printed text. */
	if (*ret_difference)
		node = definition_hold(sessions, positions_await_contained(sessions, node), table);
	node = sessions_end(sessions, node);
	return *ret_difference ? positions_trusted(sessions, node) : node;
}

/* Proves that only the node has the table. A missing table cannot be held, so the node's is:
 *  1. The reference has applied all that the node has, and so a CREATE TABLE that was replicated.
 *  2. After that, it has no such table.
 *  3. The node applies all that the reference has. A DROP TABLE among that would wait for the table that is held. */
static uint64_t surplus_pin(struct sessions *sessions, size_t index, const struct compared_table *table, char **ret_difference)
{
	uint64_t node = positions_await(sessions, NODE_BIT(index));
	node = sessions_begin(sessions, node, ASK_NODES, QUERY_BEGIN, HOLD_IDLE_S);
	node = sessions_query(sessions, node, ASK_NODES, QUERY_HOLD, table->args);
	node = positions_await_contained(sessions, node);
	if (sessions_query(sessions, node, ASK_REFERENCE, QUERY_HOLD, table->args))
		sessions_drop(sessions, node, UNCOMPARED_LOCKED, nullptr);
	if (!was_refused_as_missing(&sessions->reference))
		node = 0;
	node = positions_await_held(sessions, node);
	node = sessions_end(sessions, node);
	*ret_difference = str_dup("the primary has no such table");
	return positions_trusted(sessions, node);
}

typedef uint64_t pin_function(struct sessions *sessions, size_t index, const struct compared_table *table, char **ret_difference);

/* A difference counts when two pins have shown the same. Returns the nodes that were shown not to differ. */
static uint64_t differences_prove(struct sessions *sessions, uint64_t nodes, const struct compared_table *table, pin_function *pin,
				  struct compare_finding *findings)
{
	uint64_t alike = 0;
	FOR_EACH_NODE (i, nodes) {
		_cleanup_free_ char *first = nullptr, *second = nullptr;
		if (!pin(sessions, i, table, &first))
			continue;
		if (!first) {
			alike |= NODE_BIT(i);
			continue;
		}
		if (!pin(sessions, i, table, &second))
			continue;
		if (!str_equal(first, second)) {
			sessions_drop(sessions, NODE_BIT(i), UNCOMPARED_LOCKED, nullptr);
			continue;
		}
		str_plain(first, '?');
		findings[i].outcome = COMPARE_DEFINITION_DIFFERS;
		str_set(&findings[i].detail, first);
	}
	return alike;
}

/* --- Comparing --- */

/* Handles a table that the reference does not list, after QUERY_ENGINE. Returns false if no server has it. */
static bool unlisted_compare(struct sessions *sessions, uint64_t nodes, const struct compared_table *table,
			     struct compare_finding *findings)
{
	uint64_t lacking = nodes_of_kind(sessions, nodes, TABLE_UNLISTED) | nodes_of_kind(sessions, nodes, TABLE_NONE);
	uint64_t having = nodes_of_kind(sessions, nodes, TABLE_COMPARED), closed = nodes_of_kind(sessions, nodes, TABLE_OTHER_ENGINE);
	sessions_drop(sessions, nodes, UNCOMPARED_LOCKED, nullptr);
	if (sessions_query(sessions, nodes, ASK_REFERENCE, QUERY_HOLD, table->args) || !was_refused_as_missing(&sessions->reference))
		return true;
	if (lacking == nodes)
		return false;
	sessions_drop(sessions, closed, UNCOMPARED_ENGINE, nullptr);
	FOR_EACH_NODE (i, lacking)
		findings[i].outcome = COMPARE_EQUAL;
	(void)differences_prove(sessions, having, table, surplus_pin, findings);
	return true;
}

static uint64_t layout_read(struct sessions *sessions, uint64_t nodes, struct compared_table *table)
{
	_cleanup_(description_clear) struct description description = {0};
	nodes = describe(sessions, nodes, &sessions->reference, table, &description);
	if (nodes) {
		layout_make(table->quoted, &description.definition, &table->layout);
		table->printed = str_dup(description.printed);
	}
	return nodes;
}

/* Returns the nodes that print the table as the reference did. Most do, and need no pin. */
static uint64_t printed_alike(struct sessions *sessions, uint64_t nodes, const struct compared_table *table)
{
	uint64_t alike = 0;
	nodes = sessions_query(sessions, nodes, ASK_NODES, QUERY_PRINT, table->args);
	FOR_EACH_NODE (i, nodes) {
		_cleanup_free_ char *printed = printed_answered(&sessions->nodes[i]);
		if (str_equal(printed, table->printed))
			alike |= NODE_BIT(i);
	}
	return alike;
}

uint64_t table_compare(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings,
		       bool *ret_is_table)
{
	uint64_t unseen = sessions_query(sessions, nodes & ~table->alike, ASK_ALL, QUERY_ENGINE, table->args);
	*ret_is_table = true;
	if (!unseen)
		return nodes & table->alike;
	switch (kind_answered(&sessions->reference)) {
	case TABLE_UNKNOWN:
		sessions_drop(sessions, nodes, UNCOMPARED_LOCKED, nullptr);
		return 0;
	case TABLE_UNLISTED:
		sessions_drop(sessions, nodes & table->alike, UNCOMPARED_LOCKED, nullptr);
		*ret_is_table = unlisted_compare(sessions, unseen, table, findings);
		return 0;
	case TABLE_NONE:
		*ret_is_table = false;
		return 0;
	case TABLE_OTHER_ENGINE:
		sessions_drop(sessions, nodes,
			      engine_keeps_no_rows(engine_answered(&sessions->reference)) ? UNCOMPARED_NO_ROWS : UNCOMPARED_ENGINE,
			      nullptr);
		return 0;
	case TABLE_COMPARED:
		break;
	}
	uint64_t openable = nodes_of_kind(sessions, unseen, TABLE_COMPARED);
	str_set(&table->engine, engine_answered(&sessions->reference));
	if (!table->printed)
		unseen = layout_read(sessions, unseen, table);
	table->alike |= printed_alike(sessions, unseen & openable, table);
	table->alike |= differences_prove(sessions, unseen & ~table->alike, table, definition_pin, findings);
	return nodes & table->alike;
}

uint64_t table_compare_whole(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings)
{
	uint64_t answered = sessions_query(sessions, nodes, ASK_ALL, QUERY_PRINT, table->args), alike = 0;
	_cleanup_free_ char *wanted = printed_answered(&sessions->reference);
	bool is_table;
	FOR_EACH_NODE (i, answered) {
		_cleanup_free_ char *printed = printed_answered(&sessions->nodes[i]);
		if (wanted && str_equal(printed, wanted))
			alike |= NODE_BIT(i);
	}
	table_forget(table);
	table->is_whole = true;
	alike |= table_compare(sessions, nodes & ~alike, table, findings, &is_table);
	FOR_EACH_NODE (i, nodes)
		if (!is_table || findings[i].outcome == COMPARE_EQUAL)
			alike |= NODE_BIT(i);
	return alike;
}

void table_confirm(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings)
{
	FOR_EACH_NODE (i, nodes) {
		if (findings[i].outcome != COMPARE_ROWS_DIFFER && findings[i].outcome != COMPARE_GENERATED_DIFFERS)
			continue;
		struct compare_finding again[SESSION_NODES_MAX] = {0};
		bool is_table;
		table->alike &= ~NODE_BIT(i);
		if (table_compare(sessions, NODE_BIT(i), table, again, &is_table))
			continue;
		compare_finding_clear(&findings[i]);
		findings[i] = again[i];
	}
}
