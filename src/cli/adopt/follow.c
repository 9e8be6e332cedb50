#include "cli/adopt/follow.h"

#include <stdlib.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/adopt/compare.h"
#include "cli/adopt/old_events.h"
#include "cli/adopt/outside.h"
#include "cli/adopt/survey.h"
#include "cli/setup/site_options.h"
#include "cli/upkeep/job.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "core/setup/adopt.h"
#include "io/clock.h"
#include "run/node/context.h"
#include "run/server/accounts.h"

#define LOOK_MS 100

static const char *node_plan(const struct adopt_server *server)
{
	if (!server->waits)
		return "has been taken over";
	if (adopt_is_beyond_reach(server))
		return "is left as it is: add --ssh, or run this there";
	if (adopt_is_empty(server))
		return "gets a copy of the data";
	return server->login == LOGIN_DONE ? "keeps its data; its server is restarted, under Systole"
					   : "is started with the data that it has";
}

static char *plan_of(const struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	const struct adopt_server *old = seen->servers;
	struct strbuf plan = {0};
	strbuf_addf(&plan, "%s stays the primary, and its writes do not pause.\n", old->name);
	strbuf_add(&plan, "  It gets Systole's accounts, and the schema systole.\n");
	if (adopt_lacks_gtids(seen))
		strbuf_add(&plan, "  GTIDs are switched on, there and on its replicas.\n");
	if (survey->links[0]->dialect->has_clone)
		strbuf_add(&plan, "  It loads the plugin clone.\n");
	for (size_t i = 1; i < seen->count; i++)
		if (old[i].is_source)
			strbuf_addf(&plan, "  It stops replicating from %s, which is made read-only.\n", old[i].name);
	strbuf_add(&plan, "The nodes become its replicas, one at a time:\n");
	for (size_t i = 1; i < seen->count; i++)
		if (old[i].is_node)
			strbuf_addf(&plan, "  %s %s\n", old[i].name, node_plan(&old[i]));
	return strbuf_take(&plan);
}

/* That server has all that the old primary has now. */
static int catch_up(struct survey *survey, size_t number)
{
	struct adopt_server *old = survey->seen.servers;
	struct error *err = &survey->job->err;
	if (outside_observe(survey->links[0], &old->facts, err))
		return error_wrap(err, "%s", old->name);
	return outside_await(survey->links[number], old->facts.executed, JOB_SOON_MS, 0, err) ? error_wrap(err, "%s", old[number].name) : 0;
}

/* A mode may only be left for its neighbour, and a run before this one may have come further. */
static int mode_raise(struct context *link, const char *mode, const char *from, struct error *err)
{
	_cleanup_free_ char *now = outside_value(link, STATEMENT_ADOPT_OBSERVE, "gtid_mode");
	if (!now)
		return error_set(err, OCF_ERR_GENERIC, "it does not answer");
	if (!str_equal(now, from))
		return 0;
	enum statement lasting = dialect_statement(link->dialect, STATEMENT_ADOPT_PERSIST) && str_equal(mode, "ON")
				     ? STATEMENT_ADOPT_PERSIST
				     : STATEMENT_SET_VARIABLE;
	return context_do(link, lasting, err, "name", "enforce_gtid_consistency", "value", "ON", NULL) ||
		       context_do(link, lasting, err, "name", "gtid_mode", "value", mode, NULL)
		   ? -1
		   : 0;
}

static int modes_raise(struct survey *survey, const char *mode, const char *from)
{
	for (size_t i = 0; i < survey->seen.count; i++)
		if (survey->links[i]->sql && mode_raise(survey->links[i], mode, from, &survey->job->err))
			return error_wrap(&survey->job->err, "gtid_mode=%s on %s", mode, survey->seen.servers[i].name);
	return 0;
}

static int anonymous_await(struct survey *survey)
{
	for (uint64_t end_ms = clock_now_ms() + JOB_SOON_MS; clock_left_ms(end_ms); clock_pause_ms(LOOK_MS)) {
		_cleanup_free_ char *count = outside_value(survey->links[0], STATEMENT_ADOPT_ANONYMOUS, "Value");
		if (str_equal(count, "0"))
			return 0;
	}
	return error_set(&survey->job->err, OCF_ERR_GENERIC, "a transaction without a GTID has not ended on the old primary");
}

/* Who has the mark that is written here has all transactions without a GTID, too. */
static int gtids_switch_on(struct survey *survey)
{
	struct job *job = survey->job;
	job_say("Switching GTIDs on ...");
	if (modes_raise(survey, "OFF_PERMISSIVE", "OFF") || modes_raise(survey, "ON_PERMISSIVE", "OFF_PERMISSIVE") ||
	    anonymous_await(survey) ||
	    outside_mark(survey->links[0], survey->seen.servers[0].name, job->database->record.epoch, true, &job->err))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++)
		if (survey->links[i]->sql && catch_up(survey, i))
			return -1;
	if (modes_raise(survey, "ON", "ON_PERMISSIVE"))
		return -1;
	if (!dialect_statement(survey->links[0]->dialect, STATEMENT_ADOPT_PERSIST))
		job_say("Add gtid_mode=ON and enforce_gtid_consistency=ON to the option files of the servers that stay outside, and of %s.",
			survey->seen.servers[0].name);
	return 0;
}

/* Of two servers that replicate from each other. */
static int source_leave(struct survey *survey, size_t number)
{
	struct adopt_server *source = &survey->seen.servers[number];
	struct error *err = &survey->job->err;
	job_say("%s: making it read-only ...", source->name);
	if (outside_close(survey->links[number], err) || outside_observe(survey->links[number], &source->facts, err))
		return error_wrap(err, "%s", source->name);
	return outside_await(survey->links[0], source->facts.executed, JOB_SOON_MS, 0, err) ||
		       context_do(survey->links[0], STATEMENT_STOP_REPLICATION, err, NULL) ||
		       context_do(survey->links[0], STATEMENT_FORGET_SOURCE, err, NULL)
		   ? error_wrap(err, "%s", survey->seen.servers[0].name)
		   : 0;
}

static int old_prepare(struct survey *survey)
{
	struct job *job = survey->job;
	struct context *link = survey->links[0];
	const char *name = survey->seen.servers[0].name;
	_cleanup_free_ char *unloaded = outside_value(link, STATEMENT_CLONE_MISSING, "found");
	if (adopt_lacks_gtids(&survey->seen) && gtids_switch_on(survey))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++)
		if (survey->seen.servers[i].is_source && source_leave(survey, i))
			return -1;
	job_say("%s: creating the accounts ...", name);
	return (unloaded && context_do(link, STATEMENT_ADOPT_CLONE, &job->err, NULL)) || accounts_make(link, false, &job->err) ||
		       outside_mark(link, name, job->database->record.epoch, false, &job->err) || old_events_record(link, &job->err)
		   ? error_wrap(&job->err, "%s", name)
		   : survey_name(survey, survey->named);
}

static char *follows_old(const struct job *job, const struct node_view *node)
{
	(void)job;
	if (node->failure || job_is_troubled(node))
		return str_dup(node->failure ? node->failure : node->trouble);
	if (str_equal(node->state, STATE_ADOPTS))
		return NULL;
	return str_starts(node->state ? node->state : "", "provisioning") ? node_state(node) : str_dup("it does not replicate yet");
}

/* Replicas come first: the others are copied from them, and not from the server that clients use. */
static int nodes_admit(struct survey *survey, bool empty, size_t *left)
{
	for (size_t i = 1; i < survey->seen.count; i++) {
		const struct adopt_server *server = &survey->seen.servers[i];
		if (!server->is_node || adopt_is_empty(server) != empty)
			continue;
		if (adopt_is_beyond_reach(server)) {
			++*left;
			continue;
		}
		if ((server->waits && server->login == LOGIN_DONE && catch_up(survey, i)) || survey_admit(survey, i, follows_old))
			return -1;
		job_say("%s replicates from %s.", server->name, survey->seen.servers[0].name);
	}
	return 0;
}

int adopt_follow(struct survey *survey)
{
	size_t left = 0;
	_cleanup_(site_options_clear) struct site_options site = {0};
	if (compare_options(survey, &site) || survey_judge(survey, ADOPT_FOLLOW))
		return -1;
	_cleanup_free_ char *plan = plan_of(survey);
	if (!job_agreed(survey->job, plan) || site_options_copy(&site, &survey->job->err) || old_prepare(survey) ||
	    nodes_admit(survey, false, &left) || nodes_admit(survey, true, &left))
		return -1;
	if (left)
		job_say("%zu of the nodes still run their own server. Run this there, or with --ssh.", left);
	else
		job_say("Done: the nodes replicate, and `systole` shows their replication lag. For the switchover, run this again with "
			"--finish.");
	return 0;
}
