#include "cli/check/check_nodes.h"

#include <stdio.h>
#include <string.h>

#include "cli/job/job.h"
#include "cli/job/remote.h"
#include "core/config/options.h"
#include "core/config/options_check.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"
#include "run/server/origins.h"
#include "run/server/preflight.h"
#include "run/server/server_options.h"

/* The paragraphs that the nodes have printed, and for each the nodes that have it. */
struct findings {
	struct words texts, nodes;
};

/* Records the node under each paragraph of its output, a line with the indented ones below it. Equal paragraphs are kept once. */
static void findings_add(struct findings *findings, const char *node, const char *output)
{
	for (const char *end; *output; output = end) {
		end = output;
		do
			end = strchr(end, '\n') ? strchr(end, '\n') + 1 : strchr(end, '\0');
		while (*end == ' ');
		_cleanup_free_ char *text = str_ndup(output, (size_t)(end - output));
		size_t i = 0;
		while (i < findings->texts.count && !str_equal(findings->texts.items[i], text))
			i++;
		if (i < findings->texts.count) {
			_cleanup_free_ char *nodes = str_printf("%s, %s", findings->nodes.items[i], node);
			str_set(&findings->nodes.items[i], nodes);
		} else if (!str_starts(text, CHECKED_FROM_HERE)) {
			words_add_one(&findings->texts, text);
			words_add_one(&findings->nodes, node);
		}
	}
}

static void findings_print(struct findings *findings)
{
	for (size_t first = 0; first < findings->texts.count; first++) {
		_cleanup_free_ char *nodes = str_dup(findings->nodes.items[first]);
		if (*nodes)
			printf("On %s:\n", nodes);
		for (size_t i = first; *nodes && i < findings->texts.count; i++)
			if (str_equal(findings->nodes.items[i], nodes)) {
				fputs(findings->texts.items[i], stdout);
				*findings->nodes.items[i] = '\0';
			}
		fputs(*nodes ? "\n" : "", stdout);
	}
}

/* Runs `systole check` on a node, and returns its exit status and *ret_output, to be freed. If it cannot: prints why, and returns 2. */
static int node_check(const struct request *request, const char *node, char **ret_output)
{
	_cleanup_free_ char *output = nullptr;
	struct error err = {.sentence = "its answer is not complete"};
	if (remote_run(node, WORDS("check_run", OR_EMPTY(request->database), request->json ? "--json" : nullptr), &output, &err) == 0 &&
	    strspn(output, "012") == 1) {
		*ret_output = str_dup(output + strspn(output + 1, "\n") + 1);
		return *output - '0';
	}
	failure_print(request->json ? stderr : stdout, "Not checked", &err);
	*ret_output = str_dup("");
	return 2;
}

int nodes_check(const struct request *request)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	_cleanup_strbuf_ struct strbuf failed = {0}, unseen = {0};
	struct findings findings = {0};
	if (request_gather(request, &overview) || (!overview.count && !request_database(request, &overview)))
		return 2;
	for (size_t i = 0; i < overview.size; i++) {
		const char *node = overview.databases[0].nodes[i].name;
		_cleanup_free_ char *output = nullptr;
		int status = node_check(request, node, &output);
		if (status)
			strbuf_addf(status == 1 ? &failed : &unseen, " %s", node);
		if (request->json)
			printf("%s\"%s\": %s%s", i ? ", " : "{", node, *output == '{' ? output : "null\n",
			       i + 1 == overview.size ? "}\n" : "");
		else
			findings_add(&findings, node, output);
	}
	findings_print(&findings);
	words_clear(&findings.texts);
	words_clear(&findings.nodes);
	if (!request->json)
		job_say("Nodes with problems:%s%s%s", failed.text ? failed.text : " none", unseen.text ? ". Not all was checked on:" : "",
			OR_EMPTY(unseen.text));
	return failed.text ? 1 : unseen.text ? 2 : 0;
}

static int options_try(struct job *job)
{
	_cleanup_(words_clear) struct words set = {0}, env = {0};
	_cleanup_(user_options_clear) struct user_options options = {0};
	_cleanup_(context_close) struct context ctx = {0};
	job->failure = "The server would not work";
	if (job_begin(job, 0) || words_split(OR_EMPTY(job->request->set), " \t\n", &set, &job->err))
		return job_misused(job);
	env = parameters_over(job->env, &set);
	if (context_open(&ctx, env.items, &job->err) || server_validate(&ctx, &job->err) || server_options(&ctx, &options, &job->err) ||
	    origins_check_line_ends(&ctx.config, &job->err) || options_refused(&ctx, &job->err) ||
	    options_foresee_network(&ctx.config, &options, &job->err))
		return -1;
	return job_say("The server accepts its options.");
}

int option_files_check(const struct request *request)
{
	return job_main(request, options_try);
}
