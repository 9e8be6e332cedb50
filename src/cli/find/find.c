/* find.c - `systole find`: the moment to restore to, among the transactions of the archive. */
#include "cli/commands.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/find/search.h"
#include "cli/job/local_node.h"
#include "cli/job/remote.h"
#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/view/judge.h"
#include "core/archive/event_summary.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"

enum {
	AROUND_S = 1200,
	NEAR_S = 300,
	DAY_S = 86400,
};

struct time_span {
	uint64_t from_s, to_s; /* from_s 0: from the beginning */
};

/* Tells whether the caller may be a script of 0.3.0, which takes the first GTID and the printed command for the last DROP or TRUNCATE. */
static bool wants_drop(const struct request *request)
{
	return !isatty(STDOUT_FILENO) && !request->since && !request->until;
}

static int request_read(const struct request *request, struct search *search, struct time_span *span, struct error *err)
{
	uint64_t now_s = clock_wall_s(), around_s = 0;
	*span = (struct time_span){.to_s = UINT64_MAX};
	if (source_history(request, &search->history, err) || (request->around && moment_parse(request->around, now_s, &around_s, err)) ||
	    (request->since && moment_parse(request->since, now_s, &span->from_s, err)) ||
	    (request->until && moment_parse(request->until, now_s, &span->to_s, err)))
		return -1;
	if (request->around)
		*span = (struct time_span){around_s > AROUND_S ? around_s - AROUND_S : 1, around_s + AROUND_S};
	search->table = request->table;
	search->around_s = request->table && !wants_drop(request) ? 0 : around_s;
	return span->from_s < span->to_s ? 0 : error_set(err, OCF_ERR_ARGS, "--since is not before --until");
}

/* Searches the span. Without a beginning, that is its last day in the archive, and span->from_s is set if the archive is older. */
static int archive_search(const struct archive *archive, struct search *search, struct time_span *span, struct error *err)
{
	uint64_t end_s = 0;
	for (size_t i = 0; i < archive->count; i++)
		if ((!search->history || search->history == archive->histories[i].number) && archive->histories[i].until_s > end_s)
			end_s = archive->histories[i].until_s;
	if (span->to_s < end_s)
		end_s = span->to_s;
	if (!span->from_s && end_s && end_s > archive->histories[0].began_s + DAY_S)
		span->from_s = end_s - DAY_S;
	return search_span(search, archive, span->from_s, span->to_s, err);
}

/* Searches back from the span's beginning, in ever longer steps, until there is a DROP or TRUNCATE. */
static int search_extend(const struct archive *archive, struct search *search, struct time_span *span, struct error *err)
{
	for (uint64_t step_s = DAY_S; span->from_s && !ranking_last_drop(&search->ranking, 0, UINT64_MAX); step_s *= 2) {
		uint64_t to_s = span->from_s;
		span->from_s = to_s > archive->histories[0].began_s + step_s ? to_s - step_s : 0;
		if (search_span(search, archive, span->from_s, to_s, err))
			return -1;
	}
	return 0;
}

/* Returns the last DROP or TRUNCATE that was found, with --around the last that is near that time, or NULL. */
static const struct table_change *drop_find(struct search *search)
{
	if (search->around_s > NEAR_S)
		return ranking_last_drop(&search->ranking, search->around_s - NEAR_S, search->around_s + NEAR_S);
	return ranking_last_drop(&search->ranking, 0, UINT64_MAX);
}

static char *name_printable(const struct table *table)
{
	_cleanup_free_ char *shown = table_shown(table);
	return printable_line(shown, strlen(shown));
}

static void change_print(const struct table_change *change, bool with_history)
{
	_cleanup_free_ char *table = name_printable(&change->effect.table);
	printf("%s  %s  %s %s", moment_format(change->time_s).text, change->gtid, effect_name(change->effect.kind), table);
	if (change->rows)
		printf(", %llu row%s", (unsigned long long)change->rows, change->rows == 1 ? "" : "s");
	else if (change->bytes)
		printf(", %llu bytes", (unsigned long long)change->bytes);
	else if (change->effect.kind <= EFFECT_DELETE)
		fputs(change->effect.all_rows ? ", all rows" : ", rows not logged", stdout);
	if (with_history)
		printf(", in history %llu", (unsigned long long)change->history);
	printf("%s%s\n", change->statement ? "  " : "", OR_EMPTY(change->statement));
}

/* Returns what the changes have in common, with a placeholder or 0 for the rest. It borrows their names. */
static struct table_change changes_blank(const struct table_change *const *changes, size_t count)
{
	struct table_change blank = {.gtid = "GTID", .history = changes[0]->history};
	struct table *common = &blank.effect.table;
	for (size_t i = 0; i < count; i++) {
		const struct table *table = &changes[i]->effect.table;
		if (changes[i]->history != blank.history)
			blank.history = 0;
		if (!common->name)
			*common = *table;
		else if (table->name && !(str_equal(common->schema, table->schema) && str_equal(common->name, table->name)))
			*common = (struct table){(char *)"SCHEMA", (char *)"TABLE"};
	}
	return blank;
}

/* Prints the commands that restore the table, and all data, as they were before a change. */
static void commands_print(const struct request *request, const struct database *database, const struct archive *archive,
			   const struct table_change *change, const char *which)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_(table_clear) struct table typed = table_typed(OR_EMPTY(request->table), NULL);
	const struct table *table = change->effect.table.name ? &change->effect.table : &typed;
	_cleanup_free_ char *history = change->history ? str_printf("%llu", (unsigned long long)change->history) : str_dup("N");
	uint64_t oldest = change->history ? change->history : archive->histories[0].number;
	_cleanup_free_ char *from = request->from || oldest < archive->owned_from ? word_quoted(archive->dir) : NULL,
			    *command = str_printf("systole restore --before %s --history %s%s%s%s%s", change->gtid,
						  history, request->database ? " --database " : "",
						  OR_EMPTY(request->database), from ? " --from " : "", OR_EMPTY(from));
	printf("\nTo get the data as it was just before%s, beside the cluster:\n    %s --to /var/tmp/restored\n", which, command);
	if (!primary || !table->name)
		return;
	_cleanup_free_ char *name = name_printable(table), *word = word_quoted(name);
	printf("To put only that table on the primary, with _before added to its name:\n    %s --table %s%s\n", command, word,
	       node_is_here(primary->name) ? "" : " --ssh");
}

static void neighbours_print(const struct search *search)
{
	puts("\nThe transactions next to that time:");
	for (size_t i = 0; i < search->before.count; i++)
		puts(search->before.items[i]);
	printf("--- %s ---\n", moment_format(search->around_s).text);
	for (size_t i = 0; i < search->after.count; i++)
		puts(search->after.items[i]);
}

int find_command(const struct request *request, struct overview *overview)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	_cleanup_(search_clear) struct search search = {0};
	const struct database *database = request_database(request, overview);
	const struct table_change *shown[2 * CHANGES_SHOWN];
	struct time_span span;
	struct error err = {0};
	bool behind, needs_drop = wants_drop(request) && !request->around;
	if (!database)
		return 2;
	if (request_read(request, &search, &span, &err))
		return failure_print(stderr, "Refused", &err) + 1;
	if (source_open(request, database, span.to_s, &archive, &behind, &err) || archive_search(&archive, &search, &span, &err) ||
	    (needs_drop && search_extend(&archive, &search, &span, &err)))
		return failure_print(stderr, "The archive cannot be searched", &err);
	size_t count = ranking_list(&search.ranking, shown), neighbours = search.before.count + search.after.count;
	const struct table_change *drop = wants_drop(request) ? drop_find(&search) : NULL;
	if (needs_drop && !drop && count) {
		job_say("The archive has no DROP or TRUNCATE%s%s. To list its other changes, add --since TIME, or use a terminal.",
			request->table ? " of " : "", OR_EMPTY(request->table));
		return 1;
	}
	bool open = !drop && count > 1 && !ranking_singles_out(&search.ranking, shown[0]);
	const struct table_change blank = open ? changes_blank(shown, count) : (struct table_change){0};
	const char *searched = span.from_s ? "That part of the archive" : "The archive";
	if (drop)
		change_print(drop, false);
	for (size_t i = 0; i < count; i++)
		if (shown[i] != drop)
			change_print(shown[i], open && !blank.history);
	if (!count)
		job_say("%s has no DELETE or UPDATE, and no DROP or TRUNCATE%s%s.", searched, request->table ? " of " : "",
			OR_EMPTY(request->table));
	if (!count && request->table)
		job_say("Check the name. If a foreign key has deleted the rows, search for the parent table.");
	if (span.from_s)
		job_say("The search began at %s. To go further back, use --since TIME.", moment_format(span.from_s).text);
	if (behind && archive.count && !request->from)
		job_say("The archive has everything up to %s only.", moment_format(archive_newest(&archive)->until_s).text);
	if (neighbours)
		neighbours_print(&search);
	if (open) {
		puts("\nNo line stands out. Choose the mistake, and put in its GTID.");
		commands_print(request, database, &archive, &blank, " it");
	} else if (count) {
		const struct table_change *first = drop ? drop : shown[0];
		commands_print(request, database, &archive, first, count + neighbours > 1 ? " the first line" : "");
	}
	return count || neighbours ? 0 : 1;
}
