#include "cli/adopt/follow.h"

#include "cli/adopt/compare.h"
#include "cli/adopt/old_events.h"
#include "cli/adopt/outside.h"
#include "cli/setup/site_options.h"
#include "cli/view/judge.h"
#include "core/facts/verdict.h"
#include "run/server/accounts.h"

#define LOOK_MS 100

/* Returns what becomes of a node's data and server, for the plan. */
static const char *node_plan(const struct adopt_server *server)
{
	if (!server->not_adopted || adopt_is_empty(server))
		return server->not_adopted ? "gets a copy of the data" : "has been taken over";
	return server->login == LOGIN_DONE ? "keeps its data, and is restarted under Systole" : "is started with the data that it has";
}

/* Waits until the server with that index has applied all that the old primary has by now. Fails after a minute without progress. */
static int catch_up_wait(struct survey *survey, size_t number)
{
	struct adopt_server *old = survey->seen.servers;
	struct error *err = &survey->job->err;
	if (outside_observe(survey->links[0], &old->facts, err))
		return error_wrap(err, "%s", old->name);
	return outside_wait(survey->links[number], old->facts.executed, WAIT_SOON_MS, 0, err) ? error_wrap(err, "%s", old[number].name) : 0;
}

/* Sets enforce_gtid_consistency, and gtid_mode to `mode`, if that is `from` now; ON is persisted where the server can. A mode may only be
 * left for its neighbour, and an earlier run may have come further. */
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
	return context_do(link, lasting, err, "name", "enforce_gtid_consistency", "value", "ON", nullptr) ||
		       context_do(link, lasting, err, "name", "gtid_mode", "value", mode, nullptr)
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

static int anonymous_wait(struct survey *survey)
{
	for (struct wait wait = {.limit_ms = WAIT_SOON_MS, .every_ms = LOOK_MS}; wait_more(&wait);) {
		_cleanup_free_ char *count = outside_value(survey->links[0], STATEMENT_ADOPT_ANONYMOUS, "Value");
		if (str_equal(count, "0"))
			return 0;
	}
	return job_fail(survey->job, "a transaction without a GTID has not ended on the old primary");
}

/* Switches GTIDs on, mode by mode, on all connected servers while they run. Before the last mode it writes an epoch marker and waits for
 * the replicas: one that has it also has all transactions without a GTID. */
static int gtids_switch_on(const struct job_step *step)
{
	struct survey *survey = step->data;
	struct job *job = survey->job;
	if (modes_raise(survey, "OFF_PERMISSIVE", "OFF") || modes_raise(survey, "ON_PERMISSIVE", "OFF_PERMISSIVE") ||
	    anonymous_wait(survey) ||
	    outside_mark(survey->links[0], survey->seen.servers[0].name, job->database->record.epoch, true, &job->err))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++)
		if (survey->links[i]->sql && catch_up_wait(survey, i))
			return -1;
	if (modes_raise(survey, "ON", "ON_PERMISSIVE"))
		return -1;
	if (!dialect_statement(survey->links[0]->dialect, STATEMENT_ADOPT_PERSIST))
		job_say("Add gtid_mode=ON and enforce_gtid_consistency=ON to the option files of the servers that stay outside, and of %s.",
			survey->seen.servers[0].name);
	return 0;
}

/* Makes the step's server read-only, kills its sessions, waits until the old primary has caught up, and removes it as its source. */
static int dual_primary_end(const struct job_step *step)
{
	struct survey *survey = step->data;
	size_t number = survey_number(survey, step->node);
	struct adopt_server *source = &survey->seen.servers[number];
	struct error *err = &survey->job->err;
	if (outside_close(survey->links[number], err) || outside_observe(survey->links[number], &source->facts, err))
		return error_wrap(err, "%s", source->name);
	return outside_wait(survey->links[0], source->facts.executed, WAIT_SOON_MS, 0, err) ||
		       context_do(survey->links[0], STATEMENT_STOP_REPLICATION, err, nullptr) ||
		       context_do(survey->links[0], STATEMENT_FORGET_SOURCE, err, nullptr)
		   ? error_wrap(err, "%s", survey->seen.servers[0].name)
		   : 0;
}

static int old_prepare(const struct job_step *step)
{
	struct survey *survey = step->data;
	struct job *job = survey->job;
	struct context *link = survey->links[0];
	const char *name = survey->seen.servers[0].name;
	_cleanup_free_ char *unloaded = outside_value(link, STATEMENT_CLONE_MISSING, "found");
	return (unloaded && context_do(link, STATEMENT_ADOPT_CLONE, &job->err, nullptr)) || accounts_make(link, false, &job->err) ||
		       outside_mark(link, name, job->database->record.epoch, false, &job->err) || old_events_record(link, &job->err)
		   ? error_wrap(&job->err, "%s", name)
		   : old_primary_store(survey, survey->named);
}

static char *why_not_following(const struct job *, const struct node_view *node)
{
	if (node->failure || node_is_troubled(node))
		return str_dup(node->failure ? node->failure : node->trouble);
	if (node->state == NODE_FOLLOWS_OLD_PRIMARY)
		return nullptr;
	return node->state == NODE_PROVISIONING ? node_state(node) : str_dup("it does not replicate yet");
}

static int node_follow(const struct job_step *step)
{
	struct survey *survey = step->data;
	size_t number = survey_number(survey, step->node);
	const struct adopt_server *server = &survey->seen.servers[number];
	return server->not_adopted && server->login == LOGIN_DONE && catch_up_wait(survey, number)
		   ? -1
		   : node_adopt(survey, number, why_not_following);
}

int adopt_follow(struct survey *survey)
{
	_cleanup_(site_options_clear) struct site_options site = {0};
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers, *end = old + survey->seen.count;
	size_t left = 0;
	if (compare_options(survey, &site) || survey_judge(survey, ADOPT_FOLLOW))
		return -1;
	job_say("%s stays the primary, and its writes do not pause.", old->name);
	job_leaves(job, "%s is still the primary, and takes writes. " JOB_AGAIN, old->name);
	site_options_add(job, &site);
	if (adopt_lacks_gtids(&survey->seen))
		job_add(job, gtids_switch_on, survey, nullptr, "Switch GTIDs on, on %s and its replicas", old->name);
	for (const struct adopt_server *peer = old + 1; peer < end; peer++)
		if (peer->is_source)
			job_add(job, dual_primary_end, survey, peer->name, "Make %s read-only, and stop %s replicating from it", peer->name,
				old->name);
	job_add(job, old_prepare, survey, nullptr, "Give %s Systole's accounts%s and the schema systole", old->name,
		survey->links[0]->dialect->has_clone ? ", the plugin clone" : "");
	/* Replicas come first, so that empty nodes are copied from them, and not from the server that clients use. */
	for (int empty = 0; empty <= 1; empty++)
		for (const struct adopt_server *node = old + 1; node < end; node++) {
			if (!node->is_node || adopt_is_empty(node) != empty)
				continue;
			left += adopt_is_beyond_reach(node);
			if (adopt_is_beyond_reach(node))
				job_say("%s is left as it is: add --ssh, or run this there.", node->name);
			else
				job_add(job, node_follow, survey, node->name, "Make a replica: %s %s", node->name, node_plan(node));
		}
	if (job_run(job))
		return -1;
	return left ? job_say("%zu of the nodes still run their own server. Run this there, or with --ssh.", left)
		    : job_say("Done: the nodes replicate, and `systole` shows their replication lag. For the switchover, run this again "
			      "with --finish.");
}
