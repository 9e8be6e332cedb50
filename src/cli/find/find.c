/* find.c - `systole find`: the moment to restore to, among the transactions of the archive. */
#include "cli/commands.h"

#include <stdio.h>
#include <string.h>

#include "cli/find/ranking.h"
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
	DAY_S = 86400,
};

static const char *const DOUBTS[] = {
    [DOUBT_WHICH] = "No line stands out. Choose the mistake, and put in its GTID.",
    [DOUBT_TOGETHER] = "The first line may belong to one mistake with earlier ones. Put in the GTID with which the mistake begins.",
    [DOUBT_BEGINNING] = "The mistake may have begun before the first line. Search other times, and put in the GTID with which it begins.",
};

struct time_span {
	uint64_t from_s, to_s; /* from_s 0: from the beginning */
};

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
	search->around_s = request->table ? 0 : around_s;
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

static void series_print(const struct series *series, bool with_history)
{
	change_print(series->wanted[0], with_history);
	if (series->statements > 1)
		printf("  A series of %zu statements begins at %s with %s, and ends at %s with %s.\n", series->statements,
		       moment_format(series->first->time_s).text, series->first->gtid, moment_format(series->last->time_s).text,
		       series->last->gtid);
	for (size_t i = 1; i < series->wanted_count && i < CHANGES_SHOWN; i++) {
		fputs("  ", stdout);
		change_print(series->wanted[i], false);
	}
	if (series->wanted_count > CHANGES_SHOWN)
		printf("  It has %zu more such lines.\n", series->wanted_count - CHANGES_SHOWN);
}

/* What the printed commands restore. It borrows its texts. */
struct offer {
	const char *gtid, *table_gtid; /* for all data, and for one table, which a series may have hit later */
	const char *moment;	       /* in words */
	uint64_t history;	       /* 0: not known */
	struct table table;
};

/* Offers the first series. In doubt, it has what all series have in common, and placeholders for the rest. */
static struct offer offer_make(const struct ranking *ranking, bool is_only_line)
{
	const struct series *first = &ranking->shown[0];
	struct offer offer = {"GTID", "GTID", " it", first->history, {0}};
	if (!ranking->doubt) {
		const char *line = is_only_line ? "" : " the first line";
		offer = (struct offer){
		    first->first->gtid, first->wanted[0]->gtid, first->statements > 1 ? " the first series" : line, first->history, {0}};
	}
	for (const struct series *series = first; series < first + (ranking->doubt ? ranking->count : 1); series++) {
		if (series->history != offer.history)
			offer.history = 0;
		for (size_t i = 0; i < series->wanted_count && i < CHANGES_SHOWN; i++) {
			const struct table *table = &series->wanted[i]->effect.table;
			if (!offer.table.name)
				offer.table = *table;
			else if (table->name && !(str_equal(offer.table.schema, table->schema) && str_equal(offer.table.name, table->name)))
				offer.table = (struct table){(char *)"SCHEMA", (char *)"TABLE"};
		}
	}
	return offer;
}

/* Prints the commands that restore all data, and one table. */
static void commands_print(const struct request *request, const struct database *database, const struct archive *archive,
			   const struct offer *offer)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_(table_clear) struct table typed = table_typed(OR_EMPTY(request->table), nullptr);
	const struct table *table = offer->table.name ? &offer->table : &typed;
	_cleanup_free_ char *history = offer->history ? str_printf("%llu", (unsigned long long)offer->history) : str_dup("N");
	uint64_t oldest = offer->history ? offer->history : archive->histories[0].number;
	_cleanup_free_ char *from = request->from || oldest < archive->owned_from ? word_quoted(archive->dir) : nullptr,
			    *source = str_printf("--history %s%s%s%s%s", history, request->database ? " --database " : "",
						 OR_EMPTY(request->database), from ? " --from " : "", OR_EMPTY(from));
	printf(
	    "\nTo get the data as it was just before%s, beside the cluster:\n    systole restore --before %s %s --to /var/tmp/restored\n",
	    offer->moment, offer->gtid, source);
	if (!primary || !table->name)
		return;
	_cleanup_free_ char *name = name_printable(table), *word = word_quoted(name);
	printf("To put only one table on the primary, with _before added to its name:\n    systole restore --before %s %s --table %s%s\n",
	       offer->table_gtid, source, word, node_is_here(primary->name) ? "" : " --ssh");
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
	struct ranking ranking;
	struct time_span span;
	struct error err = {0};
	bool behind;
	if (!database)
		return 2;
	if (request_read(request, &search, &span, &err))
		return failure_print(stderr, "Refused", &err) + 1;
	if (source_open(request, database, span.to_s, &archive, &behind, &err) || archive_search(&archive, &search, &span, &err))
		return failure_print(stderr, "The archive cannot be searched", &err);
	ranking_make(&search.found, span.from_s, &ranking);
	size_t count = ranking.count, neighbours = search.before.count + search.after.count;
	const struct offer offer = count ? offer_make(&ranking, count + neighbours == 1) : (struct offer){0};
	const char *searched = span.from_s ? "That part of the archive" : "The archive";
	for (size_t i = 0; i < count; i++)
		series_print(&ranking.shown[i], !offer.history);
	if (ranking.unlisted)
		printf("Older or smaller changes that are not listed: %llu. To see others, name a table, or use --since and --until.\n",
		       (unsigned long long)ranking.unlisted);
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
	if (ranking.doubt)
		printf("\n%s\n", DOUBTS[ranking.doubt]);
	if (count)
		commands_print(request, database, &archive, &offer);
	return count || neighbours ? 0 : 1;
}
