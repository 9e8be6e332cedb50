#include "cli/compare/objects.h"

#include <stdio.h>
#include <stdlib.h>

#include "cli/compare/remedy.h"
#include "cli/job/signals.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "run/objects/objects_tend.h"

#define BEFORE_SWITCHOVER_MS 30000

/* data: a deadline. */
static bool goes_on(void *data)
{
	return !signals_cancelled() && clock_left_ms(*(const uint64_t *)data);
}

static const char *gap_text(enum uncompared_cause cause)
{
	if (cause == UNCOMPARED_CHANGING)
		return "they did not match while statements were changing some of them";
	return cause == UNCOMPARED_DENIED ? "the replication account lacks a privilege; `systole accounts` grants it"
					  : uncompared_text(cause);
}

/* --- systole compare --- */

/* Tells whether the comparison of rows has named this table's definition already. */
static bool definition_is_named(const struct result *result, const char *node, const char *table)
{
	for (size_t i = 0; table && i < result->count; i++) {
		const struct entry *entry = &result->entries[i];
		if (entry->kind == ENTRY_DEFINITION_DIFFERS && str_equal(entry->node, node) && str_equal(entry->table, table))
			return true;
	}
	return false;
}

static void findings_add(struct result *result, const struct object_findings *findings)
{
	for (size_t i = 0; i < findings->count; i++) {
		const struct object_difference *difference = &findings->differences[i];
		_cleanup_free_ char *table =
		    difference->table ? table_shown(&(struct table){difference->schema, difference->table}) : nullptr;
		if (definition_is_named(result, findings->node, table))
			continue;
		struct entry *entry = result_append(result, ENTRY_OBJECT_DIFFERS, findings->node, table, nullptr, difference->why);
		entry->object = str_dup(difference->title);
		entry->statements = str_dup(difference->statements);
	}
	if (!findings->gaps)
		return;
	struct entry *entry = result_append(result, ENTRY_OBJECTS_NOT_COMPARED, findings->node, nullptr, uncompared_word(findings->cause),
					    gap_text(findings->cause));
	entry->object = str_dup(findings->gaps);
}

void objects_result_add(struct context *ctx, const struct parties *parties, const struct table *scope, struct result *result)
{
	const struct peer_facts **nodes = mem_alloc((parties->count + 1) * sizeof(const struct peer_facts *));
	uint64_t began_at = clock_wall_s(), deadline_ms = UINT64_MAX;
	struct objects_request request = {&parties->server, nodes, 0, scope->schema, scope->name, goes_on, &deadline_ms};
	struct error err;
	for (size_t i = 0; i < parties->count; i++)
		if (!result_leaves_out(result, parties->nodes[i]->name))
			nodes[request.count++] = &parties->nodes[i]->published;
	if (request.count && !signals_cancelled()) {
		struct object_findings *findings = objects_compare(ctx, &request);
		for (size_t i = 0; i < request.count; i++)
			findings_add(result, &findings[i]);
		result->has_compared_objects = !scope->schema && !scope->name;
		if (result->has_compared_objects && !signals_cancelled() && objects_publish(ctx, &request, findings, began_at, &err))
			fprintf(stderr, "`systole` will not show what was found of accounts and definitions: %s.\n", err.sentence);
		objects_findings_free(findings, request.count);
	}
	free(nodes);
}

/* --- Before a switchover --- */

char *objects_difference(struct job *job, const struct node_view *target)
{
	const struct node_view *primary = database_primary(job->database);
	const struct peer_facts *server = &target->published;
	uint64_t deadline_ms = clock_now_ms() + BEFORE_SWITCHOVER_MS;
	char *text = nullptr;
	bool is_whole = false;
	if (job_context(job, true) == 0) {
		struct object_findings *findings = objects_compare(
		    &job->ctx, &(struct objects_request){&primary->published, &server, 1, .goes_on = goes_on, .data = &deadline_ms});
		is_whole = !findings->gaps;
		if (!is_whole)
			job_say("Not compared on %s: %s (%s).", target->name, findings->gaps, gap_text(findings->cause));
		if (findings->count)
			text = str_printf("%s differs from %s in %s (%s)%s", target->name, primary->name, findings->differences[0].title,
					  findings->differences[0].why, findings->count > 1 ? ", and in more" : "");
		objects_findings_free(findings, 1);
	} else {
		job_say("Accounts and definitions are not compared first: %s.", job->err.sentence);
	}
	if (!text && !is_whole && objects_differ(job->database, target))
		text = str_printf("%s differed from %s in its accounts or definitions when they were last compared", target->name,
				  primary->name);
	if (text)
		str_plain(text, '?');
	return text;
}

/* --- What the nodes have published --- */

static struct objects_summary summary_gather(const struct database *database)
{
	struct objects_summary summary = {0};
	for (size_t i = 0; i < database->count; i++)
		objects_summary_take_newer(&summary, database->nodes[i].compared_objects);
	/* A new primary compares anew, a minute after the failover. */
	if (!str_equal(summary.reference, reference_find(database).name))
		objects_summary_clear(&summary);
	return summary;
}

bool objects_differ(const struct database *database, const struct node_view *node)
{
	_cleanup_(objects_summary_clear) struct objects_summary summary = summary_gather(database);
	return str_in_list(summary.differing, node->name);
}

char *objects_problem(const struct database *database, const struct node_view *only)
{
	_cleanup_(objects_summary_clear) struct objects_summary summary = summary_gather(database);
	_cleanup_(words_clear) struct words nodes = {0};
	struct reference reference = reference_find(database);
	struct strbuf out = {0};
	for (size_t i = 0; i < database->count; i++)
		if (str_in_list(summary.differing, database->nodes[i].name))
			words_add_one(&nodes, database->nodes[i].name);
	if (!nodes.count || (only && only != reference.node && !str_in_list(summary.differing, only->name)))
		return nullptr;
	_cleanup_free_ char *names = names_text(&nodes), *title = reference_title(&reference);
	sentence_add(&out,
		     "%s %s from %s, for example in %s. After a failover the application could notice that. To see the differences, and "
		     "how to end them:",
		     names, nodes.count == 1 ? "differs" : "differ", title, summary.example);
	strbuf_add(&out, "    systole compare\n");
	return strbuf_take(&out);
}
