#include "cli/commands/history.h"

#include <libsmartcols.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cli/job/local_node.h"
#include "cli/kept/history_rebuilds.h"
#include "cli/query/gather.h"
#include "cli/term/moment.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "core/report/awaited.h"
#include "core/report/history.h"
#include "io/clock.h"
#include "run/action/history.h"
#include "run/node/parameters.h"

#define ANSWER_MS 1500
#define WIDTH 80

/* Reads the history of failovers from the primary, which has the latest, or else from any server that answers. */
static int changes_read(const struct database *database, struct history *ret)
{
	struct context ctx;
	struct error err = {0};
	const struct node_view *primary = database_primary(database);
	int rc = -1;
	if (parameters_open(&ctx, database->parameters, &err))
		return -1;
	ctx.answer_ms = ANSWER_MS;
	if (context_read_credentials(&ctx, &err) == 0)
		for (size_t i = 0; rc && i <= database->count; i++) {
			const struct node_view *node = i ? &database->nodes[i - 1] : primary;
			struct sql *sql = node && (node != primary || !i) ? server_open(&ctx, node) : nullptr;
			rc = sql ? history_read(&ctx, sql, ret, &err) : -1;
			sql_close(sql);
		}
	/* The others may not let this node in. */
	if (rc && context_connect(&ctx, clock_now_ms() + ANSWER_MS, &err) == SQL_OK)
		rc = history_read(&ctx, ctx.sql, ret, &err);
	context_close(&ctx);
	return rc;
}

char *history_pause(const struct database *database, const char *to)
{
	_cleanup_(history_clear) struct history changes = {0};
	const struct change *last = changes_read(database, &changes) == 0 && changes.count ? &changes.items[changes.count - 1] : nullptr;
	return last && str_equal(last->to, to) ? change_pause_text(last) : nullptr;
}

static void cell(struct libscols_line *line, size_t *column, char *text)
{
	scols_line_set_data(line, (*column)++, text ? text : "");
	free(text);
}

static char *number_text(uint64_t value)
{
	return value == PHASE_UNKNOWN ? nullptr : str_printf("%llu", (unsigned long long)value);
}

/* Returns a time in UTC, as the JSON has it, or in the compact form of the names of saved directories. The caller frees. */
static char *utc_text(int64_t at, bool compact)
{
	char text[32] = "";
	struct tm parts = {0};
	(void)gmtime_r(&(time_t){(time_t)at}, &parts);
	strftime(text, sizeof(text), compact ? "%Y%m%dT%H%M%SZ" : "%Y-%m-%dT%H:%M:%SZ", &parts);
	return str_dup(text);
}

/* Returns the names of the directories in which the old primary of a change has saved errant transactions, each with `before` in front,
 * or NULL. It counts those until that node lost the role again. The caller frees. */
static char *saved_names(const struct database *database, const struct history *changes, size_t which, const char *before)
{
	const struct change *change = &changes->items[which];
	const struct node_view *node = change->from ? database_node(database, change->from) : nullptr;
	size_t next = which + 1;
	while (next < changes->count && !str_equal(changes->items[next].from, change->from))
		next++;
	_cleanup_free_ char *from = utc_text(change->at, true),
			    *until = next < changes->count ? utc_text(changes->items[next].at, true) : nullptr,
			    *stamps = node ? stamps_between(node->saved_at, from, until) : nullptr;
	struct strbuf out = {0};
	for (const char *at = stamps; at && *at; at += strspn(at, " ")) {
		size_t length = strcspn(at, " ");
		strbuf_addf(&out, "%sset-aside-%.*s", before, (int)length, at);
		at += length;
	}
	return out.length ? strbuf_take(&out) : nullptr;
}

static struct libscols_table *json_table(void)
{
	static const char *const texts[] = {"database", "at", "from", "to", "cause", "decided_by", "set_aside"};
	struct libscols_table *table = scols_new_table();
	if (!table)
		abort();
	scols_table_enable_json(table, 1);
	scols_table_set_name(table, "changes");
	for (size_t i = 0; i < countof(texts); i++)
		scols_table_new_column(table, texts[i], 0, 0);
	for (size_t i = 0; i <= PHASE_COUNT; i++) {
		_cleanup_free_ char *name = str_printf("%s_ms", i ? phase_name(i - 1) : "pause");
		scols_column_set_json_type(scols_table_new_column(table, name, 0, 0), SCOLS_JSON_NUMBER);
	}
	scols_column_set_json_type(scols_table_new_column(table, "writes_may_be_lost", 0, 0), SCOLS_JSON_BOOLEAN);
	scols_table_new_column(table, "waited_for", 0, 0);
	return table;
}

static void json_add(struct libscols_table *table, const struct database *database, const struct history *changes, size_t which)
{
	const struct change *change = &changes->items[which];
	struct libscols_line *line = scols_table_new_line(table, nullptr);
	const char *const texts[] = {change->from, change->to, change->cause, change->by};
	size_t column = 0;
	if (!line)
		abort();
	cell(line, &column, str_dup(database->name));
	cell(line, &column, utc_text(change->at, false));
	for (size_t i = 0; i < countof(texts); i++)
		cell(line, &column, str_dup(texts[i]));
	_cleanup_free_ char *saved = saved_names(database, changes, which, " ");
	cell(line, &column, saved ? str_dup(saved + 1) : nullptr);
	cell(line, &column, number_text(change_pause(change)));
	for (size_t i = 0; i < PHASE_COUNT; i++)
		cell(line, &column, number_text(change->took_ms[i]));
	cell(line, &column, str_dup(change->unproved ? "1" : "0"));
	cell(line, &column, awaited_text(change->awaited));
}

static size_t widest(const struct history *changes, size_t least)
{
	for (size_t i = 0; i < changes->count; i++)
		if (strlen(changes->items[i].to) > least)
			least = strlen(changes->items[i].to);
	return least;
}

static void changes_print(const struct database *database, const struct history *changes)
{
	struct libscols_table *table = scols_new_table();
	size_t taken = strlen("2026-12-22 08:07 ") + widest(changes, strlen("PRIMARY")) + strlen(" 1234.56 s "),
	       width = taken + 30 < WIDTH ? WIDTH - taken : 30;
	if (!table)
		abort();
	scols_table_new_column(table, "WHEN", 0, 0);
	scols_table_new_column(table, "PRIMARY", 0, 0);
	scols_table_new_column(table, "NO WRITES", 0, SCOLS_FL_RIGHT);
	struct libscols_column *why = scols_table_new_column(table, "WHY", 0, SCOLS_FL_WRAP);
	scols_column_set_wrapfunc(why, scols_wrapnl_chunksize, scols_wrapnl_nextchunk, nullptr);
	scols_column_set_safechars(why, "\n");
	for (size_t i = 0; i < changes->count; i++) {
		const struct change *change = &changes->items[i];
		struct libscols_line *line = scols_table_new_line(table, nullptr);
		uint64_t pause = change_pause(change);
		size_t column = 0;
		if (!line)
			abort();
		cell(line, &column, str_ndup(moment_format((uint64_t)change->at).text, strlen("2026-12-22 08:07")));
		cell(line, &column, str_dup(change->to));
		cell(line, &column, pause == PHASE_UNKNOWN ? str_dup("?") : str_printf("%.2f s", (double)pause / 1000));
		_cleanup_free_ char *story = change_story(change, width), *saved = saved_names(database, changes, i, "\n");
		cell(line, &column,
		     saved ? str_printf("%s\nerrant transactions saved on %s since:%s", story, change->from, saved) : str_dup(story));
	}
	scols_print_table(table);
	scols_unref_table(table);
}

static void lost_writes_print(const struct node_view *node)
{
	if (!node->lost_writes)
		return;
	_cleanup_free_ char *text = str_printf("%s: %s", node->name, node->lost_writes);
	puts("");
	line_print(text);
}

/* Prints two tables as the members of one JSON object. The library can only print an object for each. */
static void json_print(struct libscols_table *first, struct libscols_table *second)
{
	_cleanup_free_ char *one = nullptr, *other = nullptr;
	if (scols_print_table_to_string(first, &one) || scols_print_table_to_string(second, &other))
		abort();
	const char *end = one ? strrchr(one, ']') : nullptr, *begin = other ? strchr(other, '{') : nullptr;
	/* Older versions of the library print nothing for a table without lines. */
	if (end)
		printf("%.*s],", (int)(end - one), one);
	else
		printf("{\n   \"%s\": [],", scols_table_get_name(first));
	if (begin)
		puts(begin + 1);
	else
		printf("\n   \"%s\": []\n}\n", scols_table_get_name(second));
}

int history_command(const struct request *request, struct overview *overview)
{
	struct libscols_table *json = request->json ? json_table() : nullptr;
	struct libscols_table *rebuilds = request->json ? history_rebuilds_table() : nullptr;
	int rc = 0;
	for (size_t i = 0; i < overview->count; i++) {
		const struct database *database = &overview->databases[i];
		struct history changes = {0};
		if (!request_selects(request, database))
			continue;
		if (changes_read(database, &changes)) {
			fprintf(stderr, "%s: the history is not available, because %s\n", database->name,
				witness_is_here(database) ? RUN_ON_DATABASE_NODE : "no server that has it answers");
			rc = 2;
		}
		for (size_t n = 0; json && n < changes.count; n++)
			json_add(json, database, &changes, n);
		if (!json && overview->count > 1)
			printf("%s%s\n", i ? "\n" : "", database->name);
		if (!json && changes.count)
			changes_print(database, &changes);
		if (json)
			history_rebuilds_add(rebuilds, database);
		else
			history_rebuilds_print(database);
		for (size_t n = 0; !json && n < database->count; n++)
			lost_writes_print(&database->nodes[n]);
		history_clear(&changes);
	}
	if (json)
		json_print(json, rebuilds);
	scols_unref_table(rebuilds);
	scols_unref_table(json);
	return rc;
}
