#include "cli/adopt/cutover.h"

#include "base/list.h"
#include "cli/adopt/old_events.h"
#include "cli/adopt/outside.h"
#include "cli/compare/equality.h"
#include "cli/compare/objects.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/signals.h"
#include "cli/nodes/witness.h"
#include "cli/upkeep/server_steps.h"
#include "cli/view/judge.h"
#include "core/setup/adopt_constraints.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/proc_program.h"

enum {
	OLD = 0,	    /* the index of the old primary in the survey */
	LAG_MS = 3000,	    /* a node that lags more would make the pause as long */
	ARRIVAL_MS = 10000, /* of the rest, while nobody can write */
	PROMOTION_MS = 45000,
	ALONE_MS = 20000,
	LOOK_MS = 50,
};

static bool has_instance(const struct survey *survey, size_t number)
{
	return number > 0 && survey->seen.servers[number].is_node && !survey->seen.servers[number].not_adopted;
}

static int server_observe(struct survey *survey, size_t number)
{
	struct adopt_server *server = &survey->seen.servers[number];
	struct error *err = &survey->job->err;
	return outside_observe(survey->links[number], &server->facts, err) ? error_wrap(err, "%s", server->name) : 0;
}

/* Reads the state of the server with that index into the survey. After a failure it tries once more, on a new session. */
static int server_observe_anew(struct survey *survey, size_t number)
{
	if (server_observe(survey, number) == 0)
		return 0;
	return survey_connect(survey, number) ? error_wrap(&survey->job->err, "%s", survey->seen.servers[number].name)
					      : server_observe(survey, number);
}

/* Waits until the server with the index `replica` has applied all that `source` has executed by now. Fails after limit_ms. */
static int catch_up_wait(struct survey *survey, size_t replica, size_t source, uint64_t limit_ms)
{
	const struct adopt_server *servers = survey->seen.servers;
	struct error *err = &survey->job->err;
	if (server_observe_anew(survey, source))
		return -1;
	return outside_wait(survey->links[replica], servers[source].facts.executed, limit_ms, limit_ms, err)
		   ? error_wrap(err, "%s lags behind %s", servers[replica].name, servers[source].name)
		   : 0;
}

static int nodes_catch_up(struct survey *survey, uint64_t limit_ms)
{
	for (size_t i = 1; i < survey->seen.count; i++)
		if (has_instance(survey, i) && catch_up_wait(survey, i, OLD, limit_ms))
			return -1;
	return 0;
}

/* --- To the old primary --- */

static uint64_t epoch_highest(const struct database *database)
{
	uint64_t highest = database->record.epoch;
	array_each (node, database->nodes, database->count) {
		highest = node->published.promised > highest ? node->published.promised : highest;
		highest = node->published.record.epoch > highest ? node->published.record.epoch : highest;
	}
	return highest;
}

/* Bans promotion and the virtual IP, waits for Pacemaker, and refreshes the overview. Fails if an adopted node is still writable. */
static int nodes_close(struct survey *survey)
{
	struct job *job = survey->job;
	_cleanup_(words_clear) struct words bars = {0};
	adopt_bars(job->database->name, job->database->clone, survey->address_resource, &bars);
	if (constraints_add(job, &bars) || pacemaker_settle(job, "120s"))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (has_instance(survey, i) && server_observe_anew(survey, i))
			return -1;
		if (has_instance(survey, i) && survey->seen.servers[i].facts.writable != TRI_NO)
			return job_fail(job, "%s still takes writes", survey->seen.servers[i].name);
	}
	return job_refresh(job) ? 0 : job_fail(job, "Pacemaker does not answer");
}

static int address_return(struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	return seen->address && seen->servers[OLD].machine.seen == TRI_YES
		   ? remote_run(seen->servers->name, WORDS("address_add", seen->address, survey->prefix), nullptr, &survey->job->err)
		   : 0;
}

static int old_open(struct survey *survey)
{
	const char *name = survey->seen.servers[OLD].name;
	if (outside_open(survey->links[OLD], &survey->job->err))
		return error_wrap(&survey->job->err, "%s", name);
	job_say("%s takes writes again.", name);
	struct error failed;
	if (old_events_resume(survey->links[OLD], survey->seen.servers[OLD].facts.writable != TRI_YES, &failed))
		job_say("Its scheduled events may not run: %s. See SHOW EVENTS and event_scheduler there.", failed.sentence);
	return 0;
}

/* Waits until the old primary has applied all that the adopted nodes have, and then removes its source. If it has none, it replicates from
 * a node that has more: one may have taken writes for a moment, although the switchover has failed. */
static int old_catch_up(struct survey *survey)
{
	const struct adopt_server *old = survey->seen.servers;
	struct context *link = survey->links[OLD];
	struct error *err = &survey->job->err;
	bool follows = old->facts.has_source == TRI_YES;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (!has_instance(survey, i))
			continue;
		if (!follows && !gtid_set_contains(old->facts.executed, survey->seen.servers[i].facts.executed) &&
		    outside_follow(link, survey->links[i], survey->seen.servers[i].name, survey->config.port,
				   &link->credentials.replication, err))
			return error_wrap(err, "%s", old->name);
		if (catch_up_wait(survey, OLD, i, ARRIVAL_MS) || server_observe(survey, OLD))
			return -1;
	}
	return old->facts.has_source == TRI_YES && (context_do(link, STATEMENT_STOP_REPLICATION, err, nullptr) ||
						    context_do(link, STATEMENT_FORGET_SOURCE, err, nullptr))
		   ? error_wrap(err, "%s", old->name)
		   : 0;
}

/* Sets the old primary's semi-sync variable. Does nothing if `variable` is NULL, as when its commits wait for no replica. */
static int old_semisync_set(struct survey *survey, const char *variable, const char *value)
{
	struct error failed;
	return variable && context_do(survey->links[OLD], STATEMENT_SET_VARIABLE, &failed, "name", variable, "value", value, nullptr)
		   ? job_fail(survey->job, "%s: %s", survey->seen.servers[OLD].name, failed.sentence)
		   : 0;
}

/* Demotes the nodes, waits until the old primary has their transactions, makes it writable, and gives it the virtual IP if its machine was
 * reached. A new epoch marker makes the nodes follow it. Until then none acknowledges, so its semi-sync is off meanwhile. */
static int writes_return(struct survey *survey)
{
	struct job *job = survey->job;
	const char *name = survey->seen.servers[OLD].name;
	_cleanup_free_ char *variable = nullptr;
	if (nodes_close(survey) || server_observe_anew(survey, OLD) ||
	    outside_ask(survey->links[OLD], STATEMENT_ADOPT_WAITS, "Variable_name", &variable, &job->err) ||
	    old_semisync_set(survey, variable, "OFF"))
		return -1;
	int rc = old_catch_up(survey);
	if (rc == 0 && outside_mark(survey->links[OLD], name, epoch_highest(job->database), false, &job->err))
		rc = error_wrap(&job->err, "%s", name);
	return old_semisync_set(survey, variable, "ON") || rc || old_open(survey) ? -1 : address_return(survey);
}

/* --- To the cluster --- */

static int old_close(struct survey *survey)
{
	const char *name = survey->seen.servers[OLD].name;
	return outside_close(survey->links[OLD], &survey->job->err) || old_events_suspend(survey->links[OLD], true, &survey->job->err)
		   ? error_wrap(&survey->job->err, "%s", name)
		   : 0;
}

static int address_release(struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	if (!seen->servers[OLD].machine.has_address)
		return 0;
	return remote_run(seen->servers->name, WORDS("address_release", seen->address), nullptr, &survey->job->err);
}

/* Checks that the old primary is still read-only, and that every node has all its transactions. It asks on the session that has closed
 * that server, because one that was restarted may have taken anything. */
static int nodes_compare(struct survey *survey)
{
	const struct adopt_server *old = survey->seen.servers;
	if (server_observe(survey, OLD))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (has_instance(survey, i) && server_observe(survey, i))
			return -1;
		if (has_instance(survey, i) &&
		    (old->facts.writable != TRI_NO || !gtid_set_contains(survey->seen.servers[i].facts.executed, old->facts.executed)))
			return job_fail(survey->job, "something still writes on %s", old->name);
	}
	return 0;
}

/* Deletes the constraints that keep Pacemaker from promoting a node and starting the virtual IP. */
static int promotion_allow(struct job *job)
{
	_cleanup_free_ char *role = str_printf(ADOPT_BAR_ID "%s", job->database->name),
			    *address = str_printf(ADOPT_ADDRESS_ID "%s", job->database->name);
	return constraints_delete(job, role, address);
}

/* Waits until an adopted node is writable, and returns its index. After PROMOTION_MS it sets the job's error and returns 0. */
static size_t primary_wait(struct survey *survey)
{
	for (struct wait wait = {.limit_ms = PROMOTION_MS, .every_ms = LOOK_MS}; wait_more(&wait);)
		for (size_t i = 1; i < survey->seen.count; i++)
			if (has_instance(survey, i) && server_observe_anew(survey, i) == 0 &&
			    survey->seen.servers[i].facts.writable == TRI_YES)
				return i;
	job_fail(survey->job, "no node was promoted within %d s", PROMOTION_MS / 1000);
	return 0;
}

/* Gives the virtual IP back if the old primary had it, and makes that server writable even if this fails: it may still have the IP. */
static int old_reopen(struct survey *survey)
{
	int rc = survey->seen.servers[OLD].machine.has_address ? address_return(survey) : 0;
	return server_observe_anew(survey, OLD) || old_open(survey) ? -1 : rc;
}

/* Tries to give the writes back to the old primary, keeps the first error, and returns -1. `lifted`: a promotion may have begun. */
static int cutover_undo(struct survey *survey, bool lifted)
{
	struct job *job = survey->job;
	struct error cause = job->err;
	const struct adopt_server *old = survey->seen.servers;
	job_say("That has failed: going back to %s ...", old->name);
	if (lifted ? writes_return(survey) : old_reopen(survey))
		job_say("That has failed, too, and perhaps nobody can write: %s. Run this again, or with --back.", job->err.sentence);
	else if (old->machine.has_keepalived)
		job_say("Its Keepalived may have been stopped; it has the address without it.");
	job->err = cause;
	return -1;
}

/* Moves the writes and the virtual IP from the old primary to a node and waits for it, or moves them back if that fails. With --lost it
 * neither asks that server nor goes back. Signals are ignored, because nobody can write meanwhile. */
static int writes_move(const struct job_step *step)
{
	struct survey *survey = step->data;
	signals_set(SIGNALS_IGNORE, nullptr);
	if (survey->job->request->lost)
		return address_release(survey) || promotion_allow(survey->job) || !primary_wait(survey) ? -1 : 0;
	if (old_close(survey) || nodes_catch_up(survey, ARRIVAL_MS) || address_release(survey) || nodes_compare(survey))
		return cutover_undo(survey, false);
	return promotion_allow(survey->job) || !primary_wait(survey) ? cutover_undo(survey, true) : 0;
}

/* Makes the old primary read-only, suspends its events, and fails if it has a transaction that the server at index `primary` lacks. */
static int old_compare(struct survey *survey, size_t primary)
{
	const struct adopt_server *old = survey->seen.servers;
	if (server_observe_anew(survey, OLD) || (old->facts.writable != TRI_NO && old_close(survey)) ||
	    old_events_suspend(survey->links[OLD], true, &survey->job->err) || server_observe(survey, OLD) ||
	    server_observe_anew(survey, primary))
		return -1;
	_cleanup_free_ char *missing = gtid_set_missing(old->facts.executed, survey->seen.servers[primary].facts.executed);
	if (missing && !*missing)
		return 0;
	return job_fail(
	    survey->job,
	    "%s is read-only, and has transactions that the primary %s lacks: %.200s. See \"If the old primary is lost\" in the guide",
	    old->name, survey->seen.servers[primary].name, missing ? missing : "not known");
}

/* Waits up to a minute until a replica receives from another source than the old primary, unless no replica is online. On MySQL, a CREATE
 * USER that waits for its acknowledgement keeps replicas from logging in, so it would wait for ever. */
static int receiver_wait(struct survey *survey, size_t primary)
{
	const struct adopt_server *servers = survey->seen.servers;
	for (struct wait wait = {.limit_ms = WAIT_SOON_MS, .every_ms = LOOK_MS}; wait_more(&wait);) {
		bool has_replica = false;
		for (size_t i = 1; i < survey->seen.count; i++) {
			if (i == primary || !has_instance(survey, i) || !servers[i].online)
				continue;
			has_replica = true;
			if (server_observe_anew(survey, i) == 0 && servers[i].facts.receiver == THREAD_RUNNING &&
			    !str_equal(servers[i].facts.source_host, survey->config.old_primary.host))
				return 0;
		}
		if (!has_replica)
			return 0;
	}
	return job_fail(survey->job, "no node replicates from %s: systole why", servers[primary].name);
}

static int old_attach(struct survey *survey, size_t primary, const char *host)
{
	const char *name = survey->seen.servers[OLD].name;
	if (receiver_wait(survey, primary))
		return -1;
	return outside_attach(survey->links[OLD], survey->links[primary], host, survey->config.port, &survey->job->err)
		   ? error_wrap(&survey->job->err, "%s", name)
		   : 0;
}

/* Returns NULL once there is a primary and the node is in sync, else what is awaited. The primary may lack a replica, because the old
 * primary joins next. */
static char *why_not_settled(const struct job *job, const struct node_view *node)
{
	if (node == database_primary(job->database) &&
	    (node->trouble_id == REASON_NO_REPLICA_ACKNOWLEDGES || node->trouble_id == REASON_COMMITS_WAIT))
		return nullptr;
	return database_primary(job->database) ? why_not_in_sync(job, node) : str_dup("there is no primary yet");
}

static char *why_not_alone(const struct job *, const struct node_view *node)
{
	return node->trouble_id == REASON_NO_REPLICA_ACKNOWLEDGES ? nullptr : str_dup("it is switching to running without a replica");
}

/* Waits until a node is the primary, and the adopted nodes that are online are in sync. Replication lag extends the time limit. */
static int nodes_settle(const struct job_step *step)
{
	struct survey *survey = step->data;
	const struct adopt_server *servers = survey->seen.servers;
	size_t primary = primary_wait(survey);
	for (size_t i = 1; primary && i < survey->seen.count; i++)
		if (has_instance(survey, i) && servers[i].online && job_wait(step->job, servers[i].name, why_not_settled, WAIT_SOON_MS))
			return -1;
	return primary ? job_say("%s is the primary.", servers[primary].name) : -1;
}

/* Makes the old primary a replica, in the cluster or external, waits until it is in sync, starts a witness, and deletes the parameter
 * old_primary. Refuses if it has errant transactions. If its node's server is down, the agent compares the data instead. */
static int old_join(const struct job_step *step)
{
	struct survey *survey = step->data;
	const struct adopt_server *old = survey->seen.servers;
	size_t primary = primary_wait(survey);
	const char *name = survey->seen.servers[primary].name;
	if (!primary)
		return -1;
	/* Once the other of two nodes may run, the primary cannot go on without asking it, and commits would wait for its whole start. */
	if (survey_is_pair(survey) && database_is_adaptive(step->job->database))
		(void)job_wait(step->job, name, why_not_alone, ALONE_MS);
	bool down = old->is_node && (!old->not_adopted || (survey_connect(survey, OLD) && old->login == LOGIN_NOBODY));
	if ((!down && old_compare(survey, primary)) ||
	    (old->is_node ? node_adopt(survey, OLD, why_not_in_sync)
			  : old_attach(survey, primary, survey->seen.address ? survey->seen.address : name)))
		return -1;
	return witness_admit(step->job) ? -1 : old_primary_store(survey, nullptr);
}

static char *why_not_fit(const struct job *, const struct node_view *node)
{
	return str_empty(node->unfit) ? nullptr : str_dup(node->unfit);
}

/* Tells the adopted node that it has the other one's data, which it follows, and waits until it may be promoted. Does nothing unless
 * survey_is_pair(). */
static int pair_mark_synced(struct survey *survey)
{
	struct job *job = survey->job;
	if (!survey_is_pair(survey))
		return 0;
	const char *node = survey->seen.servers[1].name;
	return node_attribute_put(job, node, "synced", "1", LIFETIME_PRIVATE) ? -1 : job_wait(job, node, why_not_fit, WAIT_SOON_MS);
}

/* Sets old_primary and calls pair_mark_synced(). Without --lost it then records the events, and waits for the nodes to catch up. */
static int cutover_prepare(const struct job_step *step)
{
	struct survey *survey = step->data;
	if (old_primary_store(survey, survey->named) || pair_mark_synced(survey))
		return -1;
	return !step->job->request->lost && (old_events_record(survey->links[OLD], &step->job->err) || nodes_catch_up(survey, LAG_MS)) ? -1
																       : 0;
}

/* Says how far the comparison with the old primary is. Any node may be promoted, so a difference is named before the question. */
static void comparison_say(struct job *job)
{
	_cleanup_free_ char *line = equality_line(job->database, (int64_t)clock_wall_s());
	if (line)
		job_say("%s To compare them now, at full speed:\n    systole compare", line);
	differences_warn(job);
}

/* Says what clients will notice, and adds the steps that move the writes to the cluster. */
static void cutover_add(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	if (!job->request->lost)
		comparison_say(job);
	if (job->request->lost)
		job_say("Transactions that %s has not sent to the nodes ARE LOST. That server must not come back writable.", old->name);
	else
		job_say("Writes pause once: %s is made read-only, and its connections are killed.", old->name);
	if (old->machine.has_address)
		job_say("It releases %s%s.", survey->seen.address,
			old->machine.has_keepalived ? ": Keepalived is stopped and disabled" : "");
	if (old->events && survey->seen.manages_events)
		job_say("The scheduled events stop on %s, and run on the new primary.", old->name);
	job_leaves(job, "The writes have not moved to the cluster. " JOB_AGAIN);
	job_add(job, cutover_prepare, survey, nullptr, "Wait until the nodes are ready to take over");
	job_add(job, writes_move, survey, nullptr, "Move the writes%s%s from %s to a node", survey->seen.address ? " and " : "",
		OR_EMPTY(survey->seen.address), old->name);
}

int adopt_finish(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	bool moves = job->database->adopting, lost = job->request->lost;
	if (moves && (survey_judge(survey, lost ? ADOPT_LOST : ADOPT_FINISH) || (!lost && nodes_catch_up(survey, LAG_MS)))) {
		if (old->facts.writable == TRI_NO)
			job_say("%s is read-only, so nobody can write. To make it writable again, run this with --back.", old->name);
		return -1;
	}
	if (!moves && !lost && old->is_node && old->not_adopted && old->machine.seen != TRI_YES)
		return job_fail(job, "the server on %s is still to be taken over: run this there, or with --ssh", old->name);
	if (moves)
		cutover_add(survey);
	job_leaves(job, "The writes have moved to the cluster. " JOB_AGAIN);
	job_add(job, nodes_settle, survey, nullptr, "Wait until the nodes replicate from the new primary");
	if (!lost)
		job_add(job, old_join, survey, nullptr,
			old->is_node ? "Restart %s as a replica, under Systole" : "Make %s an external replica", old->name);
	if (job_run(job))
		return -1;
	if (lost)
		return job_say("Done. When %s is back, run this again without --lost.", old->name);
	job_say("Done: Systole manages the database, and %s is %s. Run `systole check --ssh`.", old->name,
		old->is_node ? "a replica in the cluster" : "an external replica");
	job_say("Drop the account %s on the primary when you no longer need the way back, if you created it for the adoption.",
		survey->login.user);
	return !old->is_node ? 0
			     : job_say("Take read_only=ON out of the option file of %s then, too. If you copy that file to other nodes, "
				       "leave out server_id.",
				       old->name);
}

/* --- The way back --- */

/* Bans the database from the old primary's node, and waits for the stop. First it switches over if needed, and suspends the events. */
static int node_release(const struct job_step *step)
{
	struct survey *survey = step->data;
	struct job *job = step->job;
	_cleanup_(words_clear) struct words ban = {0};
	adopt_ban(job->database->name, job->database->clone, step->node, &ban);
	if (node_vacate(step))
		return -1;
	/* The system's service starts the scheduler, and an event of root writes on a read-only server. */
	if (survey_connect(survey, OLD) == 0 && old_events_suspend(survey->links[OLD], false, &job->err))
		return error_wrap(&job->err, "%s", step->node);
	return constraints_add(job, &ban) ? -1 : job_wait(job, step->node, why_not_stopped, WAIT_ACTION_MS);
}

/* Makes the old primary a read-only replica of the step's node, and waits until it has caught up. Refuses errant transactions. It uses the
 * node's name, because the virtual IP leaves before the last transactions have arrived. */
static int old_resync(const struct job_step *step)
{
	struct survey *survey = step->data;
	size_t primary = survey_number(survey, step->node);
	return old_compare(survey, primary) || old_attach(survey, primary, step->node) ? -1 : catch_up_wait(survey, OLD, primary, LAG_MS);
}

static int old_primary_name(const struct job_step *step)
{
	struct survey *survey = step->data;
	if (outside_nodes_admit(survey->links[OLD], &step->job->err) || survey_connect(survey, OLD))
		return error_wrap(&step->job->err, "%s", survey->seen.servers[OLD].name);
	return old_primary_store(survey, survey->named);
}

static int writes_give_back(const struct job_step *step)
{
	struct survey *survey = step->data;
	signals_set(SIGNALS_IGNORE, nullptr);
	int rc = writes_return(survey);
	if (rc && !(server_observe_anew(survey, OLD) == 0 && survey->seen.servers[OLD].facts.writable == TRI_YES))
		job_say("Nobody can write.");
	return rc;
}

int adopt_back(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	const struct node_view *primary = database_primary(job->database);
	job_leaves(job, "The writes have not moved back. " JOB_AGAIN);
	if (old->is_node && !old->not_adopted) {
		job_add(job, node_release, survey, old->name, "Stop Systole's server on %s, after a switchover if it is the primary",
			old->name);
		return job_run(job) ? -1
				    : job_say("Now unmask and start the system's service on %s, with read_only=ON in its option file. Then "
					      "run this again.",
					      old->name);
	}
	if (survey_judge(survey, ADOPT_BACK))
		return -1;
	job_add(job, old_primary_name, survey, nullptr, "Name %s as the server that the nodes are to follow", old->name);
	if (primary)
		job_add(job, old_resync, survey, primary->name, "Let %s catch up with %s", old->name, primary->name);
	job_leaves(job, "Run this again, or give the writes to the cluster with --finish.");
	job_add(job, writes_give_back, survey, nullptr, "Give the writes%s%s back to %s%s", survey->seen.address ? " and " : "",
		OR_EMPTY(survey->seen.address), old->name, primary ? ": writes pause" : "");
	return job_run(job) ? -1 : job_say("Done. Take read_only=ON out of the option file of %s.", old->name);
}
