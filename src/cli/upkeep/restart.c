#include "cli/upkeep/restart.h"

#include <stdlib.h>
#include <string.h>

#include "cli/commands/switchover.h"
#include "cli/job/local_node.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/job/wait.h"
#include "cli/query/gather.h"
#include "cli/upkeep/server_steps.h"
#include "cli/view/judge.h"
#include "cli/view/safety.h"
#include "core/config/config.h"
#include "core/dialect/dialect_text.h"
#include "core/health/durability.h"
#include "core/setup/setup_answers.h"
#include "core/setup/setup_words.h"
#include "io/clock.h"
#include "io/cluster_settings.h"
#include "io/files.h"
#include "io/proc_program.h"
#include "run/server/origins.h"

#define MONITORS_MS 3000

/* The order of the nodes. A replica may have a newer server than its source, and never an older one. */
enum turn {
	TURN_UNFINISHED,
	TURN_NON_VOTING,
	TURN_REPLICA,
	TURN_PRIMARY,
	TURN_NEVER
};

void restart_clear(struct restart *restart)
{
	words_clear(&restart->parameters);
	words_clear(&restart->order);
	free(restart->successor);
}

/* Returns the node's turn in a rolling restart. A replica left down comes first, or else those not in sync; `primary` comes last.
 * TURN_NEVER: the node is banned and stopped, the request names another, or it is a witness whose machine is not meant. */
static enum turn node_turn(const struct job *job, const struct node_view *node, const char *primary)
{
	_cleanup_free_ char *trouble = why_not_in_sync(job, node);
	const char *down = job->database->restarting_node;
	if ((node->why_not_allowed && node->stopped) || (job->request->node && !str_equal(node->name, job->request->node)))
		return TURN_NEVER;
	const struct request *request = job->request;
	if (node_is_witness(node) && !request->node && !request->run && !request->reboot && !str_equal(node->name, down))
		return TURN_NEVER;
	if (str_equal(node->name, primary))
		return TURN_PRIMARY;
	if (down ? str_equal(node->name, down) : trouble && node != database_primary(job->database))
		return TURN_UNFINISHED;
	return node->published.role == ROLE_LEAF || node_is_witness(node) ? TURN_NON_VOTING : TURN_REPLICA;
}

/* Refuses a node that is offline or in standby, that cannot be reached for --run or --reboot, or whose server would refuse its options. The
 * options are not checked with --run, nor on another node without --ssh. */
static int node_check(struct job *job, const struct node_view *node)
{
	const struct request *request = job->request;
	_cleanup_free_ char *state = node_state(node);
	if (!node->online || node->standby)
		return job_fail(job, "%s: %s", node->name, state);
	if ((request->run || request->reboot) &&
	    remote_run(node->name, WORDS(request->reboot ? "reboot_check" : "true"), nullptr, &job->err))
		return -1;
	/* The command of --run may be about to change the options, or the server. */
	if (request->run || !remote_is_allowed(node->name) || node_is_witness(node))
		return 0;
	return remote_run(node->name, WORDS("options_check", job->database->name, OR_EMPTY(request->set)), nullptr, &job->err);
}

/* Advises how a cluster of one node gets what the request asks for. Returns -1. */
static int outage_advise(struct job *job, const struct words *parameters)
{
	_cleanup_free_ char *set = parameters->count ? command_shown(&(struct command_line){.words = *parameters}) : nullptr;
	if (set)
		job_advise(job, "Or, with an outage:\n    pcs resource update %s %s", job->database->name, set);
	else if (job->request->reboot || job->request->run)
		job_advise(job,
			   "Or, with an outage, work on the machine between these:\n    pcs cluster stop --force\n    pcs cluster start");
	else
		job_advise(job, "Or, with an outage:\n    pcs resource restart %s", job->database->clone);
	return -1;
}

static int hand_over_check(struct job *job, const struct restart *restart, const struct node_view *primary)
{
	if (job_require(job, JOB_NEEDS_REPLICA))
		return outage_advise(job, &restart->parameters);
	if (undisputed_target_require(job))
		return -1;
	return job->database->pinned_to || primary->published.channels ? job_fail(job, "the primary could not hand over: systole check")
								       : 0;
}

static int stop_check(struct job *job, const struct node_view *node)
{
	size_t servers = 0;
	if (job_refuse(job, why_not_stoppable(job, node)) == 0)
		return 0;
	for (size_t i = 0; i < job->database->count; i++)
		servers += !node_is_witness(&job->database->nodes[i]) && !job->database->nodes[i].non_voting;
	if (servers == 2 && job->database->durability == DURABILITY_MAJORITY && database_primary(job->database))
		job_advise(job,
			   "To stop it all the same, put it into standby. Writes then wait until it is back, or you run `" RUN_ALONE_COMMAND
			   "`.");
	return error_wrap(&job->err, "%s", node->name);
}

static int restart_check(struct job *job, const struct restart *restart)
{
	const struct database *database = job->database;
	const struct node_view *primary = database_primary(database),
			       *first = restart->order.count ? database_node(database, restart->order.items[0]) : nullptr;
	if (!first)
		return job_fail(job, "the database runs on no node called %s", OR_EMPTY(job->request->node));
	if (database->restarting_node && !str_equal(database->restarting_node, first->name))
		return job_fail(job, "an interrupted command keeps the server of %s down. To see how it goes on: systole status",
				database->restarting_node);
	if (primary && (!job->request->node || first == primary) && hand_over_check(job, restart, primary))
		return -1;
	for (size_t i = 0; i < restart->order.count; i++)
		if (node_check(job, database_node(database, restart->order.items[i])))
			return -1;
	/* Until a first node that is not in sync is back, the others may be needed. */
	size_t judged = node_turn(job, first, nullptr) == TURN_UNFINISHED ? 1 : restart->order.count;
	for (size_t i = 0; i < judged; i++) {
		const struct node_view *node = database_node(database, restart->order.items[i]);
		if (node == primary)
			node = switchover_target(job);
		if (!node)
			return job_fail(job, "no other node can be promoted: systole why");
		if (stop_check(job, node))
			return -1;
	}
	return 0;
}

static int user_command_run(const struct job_step *step)
{
	return remote_run_long(step->node, WORDS("user_command_run", step->job->request->run), &step->job->err);
}

/* Runs mariadb-upgrade on the node. Its changes are not replicated, and it ends at once where there is nothing to do. */
static int tables_upgrade(const struct job_step *step)
{
	if (job_context(step->job, false))
		return -1;
	const char *socket = step->job->ctx.config.socket;
	return remote_run_long(
	    step->node,
	    WORDS("mariadb-upgrade", "--silent", "--skip-write-binlog", "--host=localhost", "--protocol=socket", "--socket", socket),
	    &step->job->err);
}

static int parameters_store(const struct job_step *step)
{
	return parameters_set(step->job, step->data);
}

static void switchover_add(struct job *job, const char *node, char *successor)
{
	job_leaves(job, "All servers run, and %s is still to be restarted. " JOB_AGAIN, node);
	job_add(job, primary_hand_over, successor, node, "Switch over from %s to %s: writes pause", node,
		successor ? successor : "the best replica");
}

/* --- The steps of `systole restart --reboot` --- */

#define BOOT_MS 1800000
#define LOGIN_EVERY_MS 3000

/* Returns why the machine of a stopped server must stay up, or NULL. */
static char *why_not_rebootable(const struct job *job, const struct node_view *node)
{
	enum tri may;
	_cleanup_free_ char *answer = node_stop_verdict(&job->overview, job->database, node, &may);
	return may == TRI_YES ? nullptr : str_printf("may it reboot? %s", answer);
}

static int node_reboot(const struct job_step *step)
{
	struct job *job = step->job;
	_cleanup_free_ char *boot = nullptr;
	if (remote_run_long(step->node, WORDS("user_command_wait"), &job->err) ||
	    (node_is_here(step->node) ? node_vacate(step) : stopped_node_confirm(step, why_not_rebootable)) ||
	    remote_run(step->node, WORDS("reboot_schedule"), &boot, &job->err))
		return -1;
	if (node_is_here(step->node))
		return 0;
	boot[strcspn(boot, "\n")] = '\0';
	for (struct wait wait = {BOOT_MS, LOGIN_EVERY_MS, .since_ms = clock_now_ms()}; wait_more(&wait);)
		if (remote_run(step->node, WORDS("reboot_finish", boot), nullptr, &job->err) == 0)
			return job_wait(job, step->node, why_not_online, BOOT_MS);
	return error_wrap(&job->err, "the machine is not back after %d minutes", BOOT_MS / 60000);
}

/* Adds the step that reboots another node, whose server is kept down, and waits until it is in the cluster again. */
static void reboot_add(struct job *job, const char *node)
{
	job_leaves(job, "%s may be rebooting, and its server stays down. When the node is back in the cluster, run the same command again.",
		   node);
	job_add(job, node_reboot, nullptr, node, "Reboot %s, and wait until it is back in the cluster", node);
}

/* Adds the last step, which has this node reboot when the command has ended. Pacemaker stops its server. */
static void own_reboot_add(struct job *job, const char *node)
{
	if (program_call(WORDS("systemctl", "is-enabled", "--quiet", "pacemaker"), &job->err))
		job_say("%s does not start the cluster at boot. After its reboot, run there: systemctl start pacemaker", node);
	job_leaves(job, "Only this node's reboot is left: systole restart %s --reboot", node);
	job_add(job, node_reboot, nullptr, node, "Reboot %s, this node, which ends the command", node);
}

/* --- The plan --- */

static void node_steps_add(struct job *job, struct restart *restart, const char *node)
{
	const struct request *request = job->request;
	bool reboots_last = request->reboot && node_is_here(node);
	if (reboots_last && !request->run && !request->set &&
	    node_turn(job, database_node(job->database, node), nullptr) != TURN_UNFINISHED)
		return;
	server_stop_add(job, node);
	if (request->run) {
		job_leaves(job,
			   "The server of %s stays down. An interruption does not end your command there, whose output is in "
			   "/run/systole-restart.log. " JOB_AGAIN,
			   node);
		job_add(job, user_command_run, nullptr, node, "Run your command on %s", node);
	}
	if (request->reboot && !reboots_last)
		reboot_add(job, node);
	server_start_add(job, node, &restart->parameters);
	job_leaves(job, "All servers run. " JOB_AGAIN);
	if (request->run && database_flavour(job->database) == GTID_FLAVOUR_MARIADB && !node_is_witness(database_node(job->database, node)))
		job_add(job, tables_upgrade, nullptr, node, "Run mariadb-upgrade on %s", node);
}

int restart_add(struct job *job, struct restart *restart)
{
	const char *primary = restart->primary;
	if (!primary && database_primary(job->database))
		primary = database_primary(job->database)->name;
	const struct node_view *best = restart->primary ? nullptr : switchover_target(job);
	for (enum turn turn = 0; turn < TURN_NEVER; turn++)
		for (size_t i = 0; i < job->database->count; i++)
			if (node_turn(job, &job->database->nodes[i], primary) == turn) {
				words_add_one(&restart->order, job->database->nodes[i].name);
				best = turn == TURN_UNFINISHED && !restart->has_sequel
					   ? nullptr
					   : best; /* that node may be the best when it is back */
			}
	if (!restart->primary && restart_check(job, restart))
		return -1;
	if (primary)
		restart->successor = str_dup(best ? best->name : restart->has_sequel ? restart->order.items[0] : nullptr);
	for (size_t i = 0; i < restart->order.count; i++) {
		if (str_equal(restart->order.items[i], primary))
			switchover_add(job, primary, restart->successor);
		node_steps_add(job, restart, restart->order.items[i]);
	}
	if (restart->parameters.count)
		job_add(job, parameters_store, &restart->parameters, nullptr, "Store the parameters in the resource");
	return 0;
}

/* --- What must hold before the parameter tls is lowered --- */

/* Refuses the way back to tls=false while the replication account has REQUIRE SSL. The job has a source. */
static int plain_replication_check(struct job *job)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (job_context(job, true))
		return -1;
	struct sql *sql = job->ctx.config.tls ? server_open(&job->ctx, job_source(job)) : nullptr;
	if (sql)
		(void)context_query(&job->ctx, sql, STATEMENT_OWN_ACCOUNT, &rows, &job->ctx.last, nullptr);
	sql_close(sql);
	if (!rows.rows || !strstr(OR_EMPTY(rows.values[0]), " REQUIRE SSL"))
		return 0;
	_cleanup_free_ char *user = name_quoted(job->ctx.credentials.replication.user);
	job_advise(job, "First run this on the primary:\n    ALTER USER %s@'%%' REQUIRE NONE;", user);
	return job_fail(job, "the replication account has REQUIRE SSL, so no replica could log in without TLS");
}

/* --- The command --- */

/* Parses --set, and refuses values that are invalid beside the resource's other parameters. It also refuses a datadir that has, on this
 * node, data that Systole has never served, except with --run, whose command may be about to move the data there. */
static int parameters_parse(struct job *job, struct words *ret)
{
	_cleanup_(setup_clear) struct setup typed = {0};
	_cleanup_(config_clear) struct config config = {0};
	if (setup_take(&typed, SETUP_PARAMETERS, job->request->set, &job->err))
		return -1;
	words_copy(ret, &typed.parameters, 0);
	if (ret->count && !str_empty(env_get(ret->items, "replication_address")))
		return job_fail(job, "--set is for all nodes, and each needs its own replication_address");
	_cleanup_(words_clear) struct words env = parameters_over(job->database->parameters, ret);
	if (config_load(env.items, &config, &job->err) || (!config.tls && words_find(ret, "tls=") && plain_replication_check(job)))
		return -1;
	_cleanup_free_ char *tables = str_printf("%s/" DATADIR_HEART, config.datadir), *schema = str_printf("%s/systole", config.datadir);
	if (!words_find(ret, "datadir=") || job->request->run || path_exists(tables) == PRESENCE_NO || path_exists(schema) == PRESENCE_YES)
		return 0;
	return job_fail(job, "%s holds other data than the cluster's. See \"Two data directories\" in the guide", config.datadir);
}

/* Returns whether the request only sets parameters that take effect at once, and no earlier restart is to be finished. */
static bool reload_suffices(const struct job *job, const struct words *parameters)
{
	_cleanup_free_ char *unfinished =
	    overview_find(&job->overview, "string(//*[starts-with(@id, '" RESTART_ID "%s-on-')]/@id)", job->database->name);
	for (size_t i = 0; i < param_count; i++) {
		_cleanup_free_ char *prefix = str_printf("%s=", param_table[i].name);
		if ((!param_table[i].reloadable || param_table[i].at_start) && words_find(parameters, prefix))
			return false;
	}
	return parameters->count && !job->request->run && !job->request->reboot && !job->database->restarting_node && !unfinished;
}

/* Stores the parameters, waits for Pacemaker's reload and the next monitors, and fails if job_source() was well, and now has a trouble. */
static int parameters_reload(const struct job_step *step)
{
	struct job *job = step->job;
	const struct node_view *node = job_source(job);
	_cleanup_free_ char *was_well = node && str_empty(node->trouble) ? str_dup(node->name) : nullptr;
	if (parameters_store(step))
		return -1;
	reload_wait(job);
	clock_pause_ms(MONITORS_MS);
	node = job_refresh(job) ? database_node(job->database, was_well) : nullptr;
	job->failure = "The parameters are set, but not all is well";
	return node && node_is_troubled(node) ? job_fail(job, "%s: %s", node->name, node->trouble) : 0;
}

/* Starts the server that an interrupted command keeps down, which an election may need. Without a source, all else is refused. */
static int election_unblock(struct job *job)
{
	const char *node = job->database->restarting_node;
	if (!node || !str_equal(node, job->request->node) || job->request->run || job->request->reboot)
		return job_require(job, JOB_NEEDS_SOURCE);
	server_start_add(job, node, nullptr);
	return job_run(job) ? -1 : job_say("Done. When all nodes are back, run the interrupted command again.");
}

int restart_command(struct job *job)
{
	_cleanup_(restart_clear) struct restart restart = {0};
	const struct request *request = job->request;
	if (job_begin(job, JOB_LOCKS | JOB_ASKS | JOB_NEEDS_MANAGED))
		return -1;
	if (!job_source(job))
		return election_unblock(job);
	if (request->set && parameters_parse(job, &restart.parameters))
		return -1;
	bool is_reloadable = reload_suffices(job, &restart.parameters);
	if (is_reloadable && !reload_restarts_server(job)) {
		job_leaves(job, "The parameters are set on all nodes or on none. " JOB_AGAIN);
		job_add(job, parameters_reload, &restart.parameters, nullptr, "Set %s, which needs no restart", request->set);
		return job_run(job) ? -1 : job_say("Done: no server was restarted.");
	}
	if (is_reloadable)
		job_say(
		    "After a cleanup or a refresh, Pacemaker would restart servers for this change, all at once. They take turns instead.");
	if (request->reboot && job->overview.count > 1)
		return job_fail(job,
				"the cluster has several databases: reboot each node yourself, when `systole may-stop` allows it for all");
	if (restart_add(job, &restart))
		return -1;
	const char *here = local_node_name();
	const struct node_view *own = database_node(job->database, here);
	bool reboots_here = request->reboot && own && node_turn(job, own, nullptr) != TURN_NEVER;
	if (reboots_here && !request->node && str_equal(restart.successor, here))
		switchover_add(job, here, nullptr);
	if (reboots_here)
		own_reboot_add(job, here);
	if (request->run)
		job_say("While a server is down, its node runs: %s", request->run);
	if (request->set)
		job_say("Each server starts with: %s", request->set);
	if (job_run(job))
		return -1;
	if (reboots_here)
		return job_say("Done: this node reboots now. `systole` on another node shows when it is back.");
	return request->node ? job_say("Done: %s was restarted.", request->node) : job_say("Done: all servers were restarted.");
}
