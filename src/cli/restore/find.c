/* find.c - `systole find`: the moment to restore to, among the transactions of the archive. */
#include "cli/commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/job/remote.h"
#include "cli/restore/source.h"
#include "cli/term/moment.h"
#include "cli/term/progress.h"
#include "core/archive/event_summary.h"
#include "core/binlog/binlog.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "run/archive/archive.h"

enum {
	SHOWN = 10,	 /* transactions of a kind */
	NEAR_S = 300,	 /* a DROP that is so close to the time is shown, too */
	WORDS_MAX = 200, /* bytes about one transaction, and one more table or statement */
};

struct match {
	char gtid[BINLOG_GTID_TEXT];
	uint64_t time_s;
	char *words;
};

/* The last SHOWN that were added. */
struct matches {
	struct match items[SHOWN];
	size_t count;
};

struct search {
	const char *table;
	uint64_t around_s, pieces; /* around_s 0: for what destroys */
	struct matches before, after, destroying;
	struct gtid_set *seen; /* in pieces that overlap */
};

static void match_add(struct matches *list, const struct binlog *binlog, uint64_t time_s, const char *words)
{
	struct match *one = &list->items[list->count++ % SHOWN];
	binlog_gtid_format(&binlog->gtid, one->gtid);
	one->time_s = time_s;
	str_set(&one->words, words ? words : "(nothing)");
}

static void matches_print(const struct matches *list)
{
	for (size_t i = list->count > SHOWN ? list->count - SHOWN : 0; i < list->count; i++) {
		const struct match *one = &list->items[i % SHOWN];
		printf("%s  %s  %s\n", moment_format(one->time_s).text, one->gtid, one->words);
	}
}

static void search_clear(struct search *search)
{
	for (size_t i = 0; i < SHOWN; i++) {
		free(search->before.items[i].words);
		free(search->after.items[i].words);
		free(search->destroying.items[i].words);
	}
	gtid_set_free(search->seen);
}

static bool is_new(struct search *search, const struct binlog *binlog)
{
	_cleanup_gtid_ struct gtid_set *one = binlog_gtid_set(&binlog->gtid);
	if (!one || gtid_set_reaches(search->seen, one))
		return false;
	if (!search->seen)
		search->seen = gtid_set_copy(one);
	return gtid_set_add(search->seen, one);
}

static void transaction_note(struct search *search, const struct binlog *binlog, const struct binlog_event *end, const char *words)
{
	uint64_t time_s = end->time_s, around_s = search->around_s;
	if (around_s && !is_new(search, binlog))
		return;
	if (event_destroys_table(end, search->table) && (!around_s || (time_s + NEAR_S >= around_s && time_s <= around_s + NEAR_S))) {
		_cleanup_free_ char *statement = event_summary(end);
		match_add(&search->destroying, binlog, time_s, statement);
	}
	if (around_s && time_s < around_s && !search->after.count)
		match_add(&search->before, binlog, time_s, words);
	else if (around_s && search->after.count < SHOWN)
		match_add(&search->after, binlog, time_s, words);
}

static void summary_add(struct strbuf *words, const struct binlog_event *event)
{
	_cleanup_free_ char *more = words->length < WORDS_MAX ? event_summary(event) : NULL;
	_cleanup_free_ char *listed = str_printf("; %s;", OR_EMPTY(words->text)), *entry = str_printf("; %s;", OR_EMPTY(more));
	if (more && !(words->length && (strstr(listed, entry) || event->ends)))
		strbuf_addf(words, "%s%s", words->length ? "; " : "", more);
}

static int piece_search(const struct piece_file *piece_file, void *data, struct error *err)
{
	struct search *search = data;
	_cleanup_(piece_close) struct opened_piece opened = {0};
	_cleanup_strbuf_ struct strbuf words = {0};
	struct binlog_event event;
	if (piece_file->name.time_s + NEAR_S < search->around_s)
		return 0;
	progress_count("pieces searched", ++search->pieces, 0);
	if (piece_open(piece_file, true, &opened, err))
		return -1;
	while (binlog_next(&opened.binlog, opened.map.bytes, opened.map.size, &opened.at, &event) == BINLOG_WHOLE) {
		if (search->around_s)
			summary_add(&words, &event);
		if (!event.ends)
			continue;
		transaction_note(search, &opened.binlog, &event, words.text);
		strbuf_clear(&words);
	}
	return search->around_s ? piece_file->name.time_s > search->around_s + NEAR_S : search->destroying.count > 0;
}

/* Prints the command that restores the data as it was before the last match. With a directory, it names that with --from. */
static void command_print(const char *directory, const struct archive_history *history, const struct matches *destroying)
{
	const struct match *last = &destroying->items[(destroying->count - 1) % SHOWN];
	_cleanup_free_ char *from = directory ? word_quoted(directory) : NULL;
	printf("To get the data as it was just before%s, beside the cluster:\n    systole restore --before %s --history %llu%s%s --to "
	       "/var/tmp/restored\n",
	       destroying->count > 1 ? " the last one" : "", last->gtid, (unsigned long long)history->number, from ? " --from " : "",
	       from ? from : "");
}

static void search_print(const struct search *search)
{
	if (search->around_s) {
		matches_print(&search->before);
		printf("--- %s ---\n", moment_format(search->around_s).text);
		matches_print(&search->after);
	}
	if (search->around_s && search->destroying.count)
		puts("\nDROP and TRUNCATE within five minutes of that time:");
	matches_print(&search->destroying);
}

/* Fills `search` from the newest history with a match, or for --around from the one written at that time, and sets *ret to it, or to NULL
 * without a match. A history_number other than 0 limits the search to that history. */
static int archive_search(const struct archive *archive, uint64_t history_number, struct search *search, const struct archive_history **ret,
			  struct error *err)
{
	*ret = NULL;
	for (size_t i = archive->count; !*ret && i-- > 0;) {
		const struct archive_history *history = &archive->histories[i];
		if (history_number ? history->number != history_number : i > 0 && search->around_s && history->began_s > search->around_s)
			continue;
		if (search->around_s
			? pieces_forward(history, search->around_s > NEAR_S ? search->around_s - NEAR_S : 0, piece_search, search, err)
			: pieces_backward(history, 0, piece_search, search, err))
			return -1;
		if (search->destroying.count || search->before.count || search->after.count)
			*ret = history;
		else if (search->around_s)
			break;
	}
	return 0;
}

int find_command(const struct request *request, struct overview *overview)
{
	_cleanup_(archive_clear) struct archive archive = {0};
	_cleanup_(search_clear) struct search search = {.table = request->table};
	const struct database *database = request_database(request, overview);
	const struct archive_history *history = NULL;
	struct error err = {0};
	uint64_t history_number;
	bool behind;
	if (!database)
		return 2;
	if (source_history(request, &history_number, &err) ||
	    (request->around && moment_parse(request->around, clock_wall_s(), &search.around_s, &err)))
		return failure_print(stderr, "Refused", &err) + 1;
	bool failed = source_open(request, database, search.around_s ? search.around_s + NEAR_S : UINT64_MAX, &archive, &behind, &err) ||
		      archive_search(&archive, history_number, &search, &history, &err);
	progress_count(NULL, 0, 0);
	if (failed)
		return failure_print(stderr, "The archive cannot be searched", &err);
	if (behind && archive.count && !request->from)
		job_say("The archive has everything up to %s only.", moment_format(archive_newest(&archive)->until_s).text);
	if (!history && search.around_s)
		job_say("The archive has no transaction around %s.", moment_format(search.around_s).text);
	else if (!history)
		job_say("The archive has no DROP or TRUNCATE%s%s. To look around a time:\n    systole find --around TIME",
			request->table ? " of " : "", request->table ? request->table : "");
	else
		search_print(&search);
	if (history && search.destroying.count)
		command_print(request->from || history->number < archive.owned_from ? archive.dir : NULL, history, &search.destroying);
	return history ? 0 : 1;
}
