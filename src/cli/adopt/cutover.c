#include "cli/adopt/cutover.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/adopt/machine.h"
#include "cli/adopt/old_events.h"
#include "cli/adopt/outside.h"
#include "cli/adopt/survey.h"
#include "cli/commands/switchover.h"
#include "cli/upkeep/job.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "core/setup/adopt.h"
#include "core/setup/adopt_constraints.h"
#include "core/setup/setup.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "run/node/context.h"

enum {
	LAG_MS = 3000,	    /* who needs longer for what the primary had a moment ago would make the pause as long */
	ARRIVAL_MS = 10000, /* of the rest, while nobody can write */
	PROMOTION_MS = 45000,
	ALONE_MS = 20000,
	LOOK_MS = 50,
	ACTION_MS = 3600000, /* Pacemaker has its own limits */
};

/* While nobody can write, neither a key nor a lost terminal ends the command. */
static void interruptions(bool allowed)
{
	static const int signals[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};
	static sighandler_t before[ARRAY_LENGTH(signals)];
	for (size_t i = 0; i < ARRAY_LENGTH(signals); i++)
		before[i] = signal(signals[i], allowed ? before[i] : SIG_IGN);
}

static bool has_instance(const struct survey *survey, size_t number)
{
	return number > 0 && survey->seen.servers[number].is_node && !survey->seen.servers[number].waits;
}

static int observe_one(struct survey *survey, size_t number)
{
	struct adopt_server *server = &survey->seen.servers[number];
	struct error *err = &survey->job->err;
	return outside_observe(survey->links[number], &server->facts, err) ? error_wrap(err, "%s", server->name) : 0;
}

/* Of a server whose connections may have been killed, or which was restarted. */
static int observe_anew(struct survey *survey, size_t number)
{
	if (observe_one(survey, number) == 0)
		return 0;
	return survey_connect(survey, number) ? error_wrap(&survey->job->err, "%s", survey->seen.servers[number].name)
					      : observe_one(survey, number);
}

/* The one has all that the other has now. */
static int await_one(struct survey *survey, size_t one, size_t other, uint64_t limit_ms)
{
	const struct adopt_server *servers = survey->seen.servers;
	struct error *err = &survey->job->err;
	if (observe_anew(survey, other))
		return -1;
	return outside_await(survey->links[one], servers[other].facts.executed, limit_ms, limit_ms, err)
		   ? error_wrap(err, "%s lags behind %s", servers[one].name, servers[other].name)
		   : 0;
}

static int nodes_await(struct survey *survey, uint64_t limit_ms)
{
	for (size_t i = 1; i < survey->seen.count; i++)
		if (has_instance(survey, i) && await_one(survey, i, 0, limit_ms))
			return -1;
	return 0;
}

static int constraints_add(struct job *job, struct words *constraints)
{
	_cleanup_strbuf_ struct strbuf xml = {0};
	for (size_t i = 0; i < constraints->count; i++)
		strbuf_add(&xml, constraints->items[i]);
	words_clear(constraints);
	return job_do(job, "cibadmin --modify --allow-create --scope constraints --xml-pipe <<'END'\n<constraints>%s</constraints>\nEND\n",
		      xml.text);
}

/* --- To the old primary --- */

static uint64_t epoch_highest(const struct database *database)
{
	uint64_t highest = database->record.epoch;
	for (const struct node_view *node = database->nodes; node < database->nodes + database->count; node++) {
		highest = node->published.promised > highest ? node->published.promised : highest;
		highest = node->published.record.epoch > highest ? node->published.record.epoch : highest;
	}
	return highest;
}

/* Pacemaker has nothing left to do, so no promotion is under way; and the servers say so themselves. */
static int nodes_close(struct survey *survey)
{
	struct job *job = survey->job;
	struct words bars = {0};
	adopt_bars(job->database->name, job->database->clone, survey->address_resource, &bars);
	job_say("Banning the nodes from promotion ...");
	if (constraints_add(job, &bars) || job_do(job, "crm_resource --wait --timeout 120s"))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (has_instance(survey, i) && observe_anew(survey, i))
			return -1;
		if (has_instance(survey, i) && survey->seen.servers[i].facts.writable != TRI_NO)
			return error_set(&job->err, OCF_ERR_GENERIC, "%s still takes writes", survey->seen.servers[i].name);
	}
	return job_look(job) ? 0 : error_set(&job->err, OCF_ERR_GENERIC, "Pacemaker does not answer");
}

static int address_return(struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	return seen->address && seen->servers[0].machine.seen == TRI_YES
		   ? machine_give_address(seen->servers, seen->address, survey->prefix, &survey->job->err)
		   : 0;
}

static int old_open(struct survey *survey)
{
	const char *name = survey->seen.servers[0].name;
	if (outside_open(survey->links[0], &survey->job->err))
		return error_wrap(&survey->job->err, "%s", name);
	job_say("%s takes writes again.", name);
	struct error failed;
	if (old_events_resume(survey->links[0], survey->seen.servers[0].facts.writable != TRI_YES, &failed))
		job_say("Its scheduled events may not run: %s. See SHOW EVENTS and event_scheduler there.", failed.sentence);
	return 0;
}

/* A node may have taken writes for a moment, although the switchover has failed. It is read-only now, and can make no account. */
static int old_catch_up(struct survey *survey)
{
	const struct adopt_server *old = survey->seen.servers;
	struct context *link = survey->links[0];
	struct error *err = &survey->job->err;
	bool follows = old->facts.has_source == TRI_YES;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (!has_instance(survey, i))
			continue;
		if (!follows && !gtid_set_contains(old->facts.executed, old[i].facts.executed) &&
		    outside_follow(link, old[i].name, survey->config.port, &link->credentials.replication, err))
			return error_wrap(err, "%s", old->name);
		if (await_one(survey, 0, i, ARRIVAL_MS) || observe_one(survey, 0))
			return -1;
	}
	return old->facts.has_source == TRI_YES &&
		       (context_do(link, STATEMENT_STOP_REPLICATION, err, NULL) || context_do(link, STATEMENT_FORGET_SOURCE, err, NULL))
		   ? error_wrap(err, "%s", old->name)
		   : 0;
}

/* waits: the variable by which its commits wait for a replica; NULL: they do not. */
static int old_waits(struct survey *survey, const char *waits, const char *value)
{
	struct error failed;
	return waits && context_do(survey->links[0], STATEMENT_SET_VARIABLE, &failed, "name", waits, "value", value, NULL)
		   ? error_set(&survey->job->err, OCF_ERR_GENERIC, "%s: %s", survey->seen.servers[0].name, failed.sentence)
		   : 0;
}

/* Wherever the writes are. The mark makes the nodes follow, also those that have had a primary of their own: until then none acknowledges. */
static int writes_return(struct survey *survey)
{
	struct job *job = survey->job;
	const char *name = survey->seen.servers[0].name;
	_cleanup_free_ char *waits = NULL;
	if (nodes_close(survey) || observe_anew(survey, 0) ||
	    outside_ask(survey->links[0], STATEMENT_ADOPT_WAITS, "Variable_name", &waits, &job->err) || old_waits(survey, waits, "OFF"))
		return -1;
	int rc = old_catch_up(survey);
	if (rc == 0 && outside_mark(survey->links[0], name, epoch_highest(job->database), false, &job->err))
		rc = error_wrap(&job->err, "%s", name);
	return old_waits(survey, waits, "ON") || rc || old_open(survey) ? -1 : address_return(survey);
}

/* --- To the cluster --- */

static int old_close(struct survey *survey)
{
	const char *name = survey->seen.servers[0].name;
	job_say("%s: making it read-only ...", name);
	return outside_close(survey->links[0], &survey->job->err) || old_events_suspend(survey->links[0], true, &survey->job->err)
		   ? error_wrap(&survey->job->err, "%s", name)
		   : 0;
}

static int address_release(struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	if (!seen->servers[0].machine.has_address)
		return 0;
	job_say("%s: releasing %s ...", seen->servers[0].name, seen->address);
	return machine_take_address(seen->servers, seen->address, &survey->job->err);
}

/* By the session that has closed it: a server that was restarted since may have taken anything. */
static int nodes_have_all(struct survey *survey)
{
	const struct adopt_server *old = survey->seen.servers;
	if (observe_one(survey, 0))
		return -1;
	for (size_t i = 1; i < survey->seen.count; i++) {
		if (has_instance(survey, i) && observe_one(survey, i))
			return -1;
		if (has_instance(survey, i) &&
		    (old->facts.writable != TRI_NO || !gtid_set_contains(old[i].facts.executed, old->facts.executed)))
			return error_set(&survey->job->err, OCF_ERR_GENERIC, "something still writes on %s", old->name);
	}
	return 0;
}

/* The one step that lets Pacemaker promote. */
static int bars_lift(struct job *job)
{
	job_say("Promoting a node ...");
	return job_do(job,
		      "cibadmin --delete-all --force --xpath \"//rsc_location[@id='" ADOPT_BAR_ID "%s' or @id='" ADOPT_ADDRESS_ID "%s']\"",
		      job->database->name, job->database->name);
}

/* The number of the node that takes writes; 0: none has come to that. */
static size_t primary_await(struct survey *survey)
{
	for (uint64_t end_ms = clock_now_ms() + PROMOTION_MS; clock_left_ms(end_ms); clock_pause_ms(LOOK_MS))
		for (size_t i = 1; i < survey->seen.count; i++)
			if (has_instance(survey, i) && observe_anew(survey, i) == 0 && survey->seen.servers[i].facts.writable == TRI_YES)
				return i;
	error_set(&survey->job->err, OCF_ERR_GENERIC, "no node was promoted within %d s", PROMOTION_MS / 1000);
	return 0;
}

/* Keeps the cause for the last line. lifted: Pacemaker may have begun to promote. */
static int undo(struct survey *survey, bool lifted)
{
	struct job *job = survey->job;
	struct error cause = job->err;
	const struct adopt_server *old = survey->seen.servers;
	job_say("That has failed: going back to %s ...", old->name);
	if (lifted ? writes_return(survey)
		   : (old->machine.has_address && address_return(survey)) || observe_anew(survey, 0) || old_open(survey))
		job_say("That has failed, too, and perhaps nobody can write: %s. Run this again, or with --back.", job->err.sentence);
	else if (old->machine.has_keepalived)
		job_say("Its Keepalived may have been stopped; it has the address without it.");
	job->err = cause;
	return -1;
}

static int writes_move(struct survey *survey)
{
	if (survey->job->request->lost)
		return address_release(survey) || bars_lift(survey->job) || !primary_await(survey) ? -1 : 0;
	if (old_close(survey) || nodes_await(survey, ARRIVAL_MS) || address_release(survey) || nodes_have_all(survey))
		return undo(survey, false);
	return bars_lift(survey->job) || !primary_await(survey) ? undo(survey, true) : 0;
}

/* It is read-only, and has nothing that the primary lacks. */
static int old_compare(struct survey *survey, size_t primary)
{
	const struct adopt_server *old = survey->seen.servers;
	if (observe_anew(survey, 0) || (old->facts.writable != TRI_NO && old_close(survey)) ||
	    old_events_suspend(survey->links[0], true, &survey->job->err) || observe_one(survey, 0) || observe_anew(survey, primary))
		return -1;
	_cleanup_free_ char *missing = gtid_set_missing(old->facts.executed, old[primary].facts.executed);
	if (missing && !*missing)
		return 0;
	return error_set(
	    &survey->job->err, OCF_ERR_GENERIC,
	    "%s is read-only, and has transactions that the primary %s lacks: %.200s. See \"If the old primary is lost\" in the guide",
	    old->name, old[primary].name, missing ? missing : "not known");
}

/* Waits until a node receives from the primary, and no longer from the old one. On MySQL, a CREATE USER that waits for its acknowledgement keeps
 * replicas from logging in, so it would wait for ever. */
static int receiver_await(struct survey *survey, size_t primary)
{
	const struct adopt_server *servers = survey->seen.servers;
	for (uint64_t end_ms = clock_now_ms() + JOB_SOON_MS; clock_left_ms(end_ms); clock_pause_ms(LOOK_MS)) {
		bool has_replica = false;
		for (size_t i = 1; i < survey->seen.count; i++) {
			if (i == primary || !has_instance(survey, i) || !servers[i].online)
				continue;
			has_replica = true;
			if (observe_anew(survey, i) == 0 && servers[i].facts.receiver == THREAD_RUNNING &&
			    !str_equal(servers[i].facts.source_host, survey->config.old_primary.host))
				return 0;
		}
		if (!has_replica)
			return 0;
	}
	return error_set(&survey->job->err, OCF_ERR_GENERIC, "no node replicates from %s: systole why", servers[primary].name);
}

static int old_attach(struct survey *survey, size_t primary, const char *host)
{
	const char *name = survey->seen.servers[0].name;
	if (receiver_await(survey, primary))
		return -1;
	job_say("%s: making it a replica of %s ...", name, host);
	return outside_attach(survey->links[0], survey->links[primary], host, survey->config.port, &survey->job->err)
		   ? error_wrap(&survey->job->err, "%s", name)
		   : 0;
}

/* The replica that the primary misses may be the old primary, which joins next. */
static char *has_settled(const struct job *job, const struct node_view *node)
{
	if (node == database_primary(job->database) &&
	    (node->trouble_id == REASON_NO_REPLICA_ACKNOWLEDGES || node->trouble_id == REASON_COMMITS_WAIT))
		return NULL;
	return database_primary(job->database) ? job_in_sync(job, node) : str_dup("there is no primary yet");
}

static char *goes_alone(const struct job *job, const struct node_view *node)
{
	(void)job;
	return node->trouble_id == REASON_NO_REPLICA_ACKNOWLEDGES ? NULL : str_dup("it is switching to running without a replica");
}

/* Once the other node may have an instance, the primary needs its word for that, and commits would wait for its whole start. If the primary does
 * not get there, that start is what helps. */
static void pair_await(struct survey *survey, size_t primary)
{
	if (survey_is_pair(survey) && survey->job->database->durability == DURABILITY_ADAPTIVE)
		(void)job_await(survey->job, survey->seen.servers[primary].name, goes_alone, ALONE_MS);
}

/* Says what was only needed for the adoption. */
static void cleanup_advise(const struct survey *survey)
{
	const struct adopt_server *old = survey->seen.servers;
	job_say("When you no longer need the way back:");
	job_say("  Drop the account %s on the primary, if you created it for the adoption.", survey->login.user);
	if (old->is_node)
		job_say("  Take read_only=ON out of the option file of %s. If you copy that file to other nodes, leave out server_id.",
			old->name);
}

/* A node's server that does not run is compared by the agent. */
static int old_join(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	size_t primary = primary_await(survey);
	if (!primary)
		return -1;
	job_say("%s is the primary.", old[primary].name);
	for (size_t i = 1; i < survey->seen.count; i++)
		if (has_instance(survey, i) && old[i].online && job_await(job, old[i].name, has_settled, JOB_SOON_MS))
			return -1;
	if (job->request->lost) {
		job_say("Done. When %s is back, run this again without --lost.", old->name);
		return 0;
	}
	pair_await(survey, primary);
	bool down = old->is_node && (!old->waits || (survey_connect(survey, 0) && old->login == LOGIN_NOBODY));
	if ((!down && old_compare(survey, primary)) ||
	    (old->is_node ? survey_admit(survey, 0, job_in_sync)
			  : old_attach(survey, primary, survey->seen.address ? survey->seen.address : old[primary].name)) ||
	    survey_name(survey, NULL))
		return -1;
	job_say("Done: Systole manages the database, and %s %s. Run `systole check` on each node.", old->name,
		old->is_node ? "is a replica in the cluster" : "is an external replica");
	cleanup_advise(survey);
	return 0;
}

static char *is_fit(const struct job *job, const struct node_view *node)
{
	(void)job;
	return str_empty(node->unfit) ? NULL : str_dup(node->unfit);
}

/* Of two voters, one is promoted only when it knows what the other has taken alone. That is the old primary's data, which it follows. */
static int pair_vouch(struct survey *survey)
{
	struct job *job = survey->job;
	if (!survey_is_pair(survey))
		return 0;
	const char *node = survey->seen.servers[1].name;
	return job_do(job, "attrd_updater --private --node %s --name systole-%s-synced --update 1", node, job->database->name)
		   ? -1
		   : job_await(job, node, is_fit, JOB_SOON_MS);
}

static char *finish_plan(const struct survey *survey)
{
	const struct adoption *seen = &survey->seen;
	const struct adopt_server *old = seen->servers;
	struct strbuf plan = {0};
	if (survey->job->request->lost)
		strbuf_addf(&plan, "Transactions that %s has not sent to the nodes ARE LOST. That server must not come back writable.\n",
			    old->name);
	else if (survey->job->database->adopting)
		strbuf_addf(&plan,
			    "Writes pause once, and connections to %s are killed:\n  It is made read-only, and the nodes apply the rest.\n",
			    old->name);
	else
		strbuf_add(&plan, "The switchover has been made. What is left:\n");
	if (survey->job->database->adopting && old->machine.has_address)
		strbuf_addf(&plan, "  It releases %s%s.\n", seen->address,
			    old->machine.has_keepalived ? ": Keepalived is stopped and disabled" : "");
	if (survey->job->database->adopting)
		strbuf_addf(&plan, "  A node is promoted%s%s.\n", seen->address ? ", and takes " : "", seen->address ? seen->address : "");
	if (survey->job->database->adopting && old->events && seen->manages_events)
		strbuf_addf(&plan, "  The scheduled events stop on %s, and run on the new primary.\n", old->name);
	if (!survey->job->request->lost)
		strbuf_addf(&plan, "  %s %s.\n", old->name,
			    old->is_node ? "is restarted as a replica, under Systole" : "becomes an external replica");
	return strbuf_take(&plan);
}

int adopt_finish(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	bool moves = job->database->adopting, lost = job->request->lost;
	if (moves && (survey_judge(survey, lost ? ADOPT_LOST : ADOPT_FINISH) || (!lost && nodes_await(survey, LAG_MS)))) {
		if (old->facts.writable == TRI_NO)
			job_say("%s is read-only, so nobody can write. To make it writable again, run this with --back.", old->name);
		return -1;
	}
	if (!moves && !lost && old->is_node && old->waits && old->machine.seen != TRI_YES)
		return error_set(&job->err, OCF_ERR_GENERIC, "the server on %s is still to be taken over: run this there, or with --ssh",
				 old->name);
	_cleanup_free_ char *plan = finish_plan(survey);
	if (!job_agreed(job, plan))
		return -1;
	/* The answer may have taken its time. */
	if (moves && (survey_name(survey, survey->named) || pair_vouch(survey) ||
		      (!lost && (old_events_record(survey->links[0], &job->err) || nodes_await(survey, LAG_MS)))))
		return -1;
	interruptions(false);
	int rc = moves ? writes_move(survey) : 0;
	interruptions(true);
	return rc ? rc : old_join(survey);
}

/* --- The way back --- */

static int node_release(struct survey *survey)
{
	struct job *job = survey->job;
	const char *name = survey->seen.servers[0].name;
	struct words ban = {0};
	_cleanup_free_ char *plan =
	    str_printf("Systole runs the server of %s. That is stopped first, after a switchover if it is the primary.\n", name);
	if (!job_agreed(job, plan))
		return -1;
	if (database_primary(job->database) == database_node(job->database, name) && switchover(job->database, NULL))
		return error_set(&job->err, OCF_ERR_GENERIC, "%s has not handed over", name);
	/* The system's service starts the scheduler, and an event of root writes on a read-only server. */
	if (survey_connect(survey, 0) == 0 && old_events_suspend(survey->links[0], false, &job->err))
		return error_wrap(&job->err, "%s", name);
	adopt_ban(job->database->name, job->database->clone, name, &ban);
	if (job_await(job, name, job_may_stop, JOB_SOON_MS) || constraints_add(job, &ban) || job_await(job, name, job_stopped, ACTION_MS)) {
		words_clear(&ban);
		return -1;
	}
	job_say("Now unmask and start the system's service on %s, with read_only=ON in its option file. Then run this again.", name);
	return 0;
}

int adopt_back(struct survey *survey)
{
	struct job *job = survey->job;
	const struct adopt_server *old = survey->seen.servers;
	if (old->is_node && !old->waits)
		return node_release(survey);
	if (survey_judge(survey, ADOPT_BACK))
		return -1;
	const struct node_view *node = database_primary(job->database);
	size_t primary = node ? survey_number(survey, node->name) : 0;
	_cleanup_free_ char *plan =
	    str_printf("%s%s takes the writes%s%s, and the nodes follow it.\n",
		       primary ? "Writes pause once: the primary is demoted, and its last transactions are replicated.\n" : "", old->name,
		       survey->seen.address ? " and " : "", survey->seen.address ? survey->seen.address : "");
	if (!job_agreed(job, plan) || survey_name(survey, survey->named))
		return -1;
	/* The address leaves the primary before the rest has arrived. */
	if (primary &&
	    (old_compare(survey, primary) || old_attach(survey, primary, old[primary].name) || await_one(survey, 0, primary, LAG_MS)))
		return -1;
	interruptions(false);
	int rc = writes_return(survey);
	/* The cluster has it all, and the old primary was not opened. */
	if (rc && primary && !(observe_anew(survey, 0) == 0 && old->facts.writable == TRI_YES))
		job_say("Nobody can write. Run this again, or give the writes to the cluster with --finish.");
	interruptions(true);
	if (rc == 0)
		job_say("Done. Take read_only=ON out of the option file of %s.", old->name);
	return rc;
}
