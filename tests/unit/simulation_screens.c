/* Reads what `systole` would print in a state, as a person does: no part may contradict another, and no refusal may point to a screen on
 * which all is well. */
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/outage.h"
#include "cli/view/safety.h"
#include "cli/view/summary.h"
#include "simulation.h"

struct page {
	const struct overview *overview;
	const struct database *database;
	const char *headline;
	bool survives; /* by the headline */
	bool copied;   /* a line says that several nodes have each commit */
	bool quiet;    /* nothing stands below the table */
};

static void forbid(const struct page *page, bool found, const char *what)
{
	if (found)
		violated("the screen has %s, and says: %s", what, page->headline);
}

static void primary_judge(const struct page *page, const struct node_view *node, const char *state)
{
	const char *trouble = node->trouble ? node->trouble : "";
	bool alone = str_equal(state, "alone") || strstr(trouble, "running without replicas");
	bool writes =
	    page->survives || strstr(page->headline, "is running without") || database_is_served(page->overview, page->database);
	forbid(page, alone && (page->survives || page->copied), "a primary without replicas");
	forbid(page, strstr(trouble, "commits are blocked") && writes, "blocked commits");
	forbid(page, str_equal(state, "not connected") || str_equal(state, "catching up"), "a primary in a replica's state");
}

static void replica_judge(const struct page *page, const struct node_view *node, const char *state)
{
	_cleanup_free_ char *unfit = why_not_promotable(page->database, node);
	forbid(page, str_equal(state, "ok") && strstr(page->headline, "without replicas"), "a replica that is ok");
	forbid(page, str_equal(state, "alone"), "a replica in a primary's state");
	forbid(page, !unfit && str_starts(state, "not "), "a successor that does not replicate");
}

static void verdict_judge(const struct page *page, const struct node_view *node)
{
	enum tri may, server_may;
	_cleanup_free_ char *answer = node_stop_verdict(page->overview, page->database, node, &may),
			    *server = server_stop_verdict(page->overview, page->database, node, &server_may);
	bool points = strstr(answer, "systole status") || strstr(answer, "systole why");
	forbid(page, points && page->quiet, "nothing for a refusal that points to it");
	forbid(page, page->survives && may == TRI_NO && !strstr(answer, "systole switchover"), "a node that may not stop");
	forbid(page, !page->survives && strstr(answer, "can still survive"), "more to spare without a node than with it");
	forbid(page, may == TRI_YES && server_may != TRI_YES, "a machine that may stop, but not its server");
}

static void problem_count(void *data, const struct finding *)
{
	++*(int *)data;
}

void screen_judge(const struct overview *overview)
{
	const struct database *database = overview->databases;
	const struct node_view *primary = database_primary(database);
	_cleanup_free_ char *headline = database_summary(overview, database, 0), *copies = database_copies_text(database);
	_cleanup_(notes_clear) struct notes notes = notes_collect(database, nullptr);
	const struct page page = {.overview = overview,
				  .database = database,
				  .headline = headline,
				  .survives = strstr(headline, "can survive") != nullptr,
				  .copied = copies && strstr(copies, "nodes have it"),
				  .quiet = !notes.count};
	const char *no_spare = strstr(headline, "loss of another node.");
	int problems = 0;
	safety_check(overview, database, problem_count, &problems);
	forbid(&page, !database_is_served(overview, database) && !problems, "the exit status 1, but no problem in `systole check`");
	forbid(&page, page.survives != (database_failures_tolerated(overview, database) > 0), "another number than the metric");
	forbid(&page, no_spare && !strchr(no_spare, '\n') && page.quiet, "no cause");
	for (const struct node_view *node = database->nodes; node < database->nodes + database->count; node++) {
		_cleanup_free_ char *state = node_state_shown(database, node);
		if (node == primary)
			primary_judge(&page, node, state);
		else if (primary && node->published.role == ROLE_REPLICA && !node->non_voting)
			replica_judge(&page, node, state);
		verdict_judge(&page, node);
	}
}
