#include "cli/upkeep/server_steps.h"

#include "cli/commands/switchover.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "io/proc_program.h"

#define MONITOR_MS 1000

int node_vacate(const struct job_step *step)
{
	return primary_hand_over(&(struct job_step){.job = step->job, .node = step->node})
		   ? -1
		   : job_wait(step->job, step->node, why_not_stoppable, WAIT_SOON_MS);
}

int stopped_node_confirm(const struct job_step *step, job_why_not *why_not)
{
	struct job *job = step->job;
	if (job_wait(job, step->node, why_not, WAIT_ANSWER_MS) == 0)
		return 0;
	job->failure = server_unban(job) ? nullptr : "Stopped, and the server starts again";
	return -1;
}

static int server_stop(const struct job_step *step)
{
	return node_vacate(step) || server_ban(step->job, step->node) ? -1
								      : job_wait(step->job, step->node, why_not_stopped, WAIT_ACTION_MS);
}

/* Returns what runs on the node, for a step's text. */
static const char *instance_noun(const struct job *job, const char *name)
{
	const struct node_view *node = database_node(job->database, name);
	return node && node_is_witness(node) ? "witness" : "server of";
}

void server_stop_add(struct job *job, const char *node)
{
	job_leaves(job, "The server of %s may stay down. " JOB_AGAIN, node);
	job_add(job, server_stop, nullptr, node, "Stop the %s %s", instance_noun(job, node), node);
	job_leaves(job, "The server of %s stays down. " JOB_AGAIN, node);
}

static char *why_not_idle(const struct job *job, const struct node_view *node)
{
	_cleanup_free_ char *runs =
	    overview_find(&job->overview, "string(//node_state[@uname='%s']//nvpair[@name='systole-user-command']/@value)", node->name);
	return runs ? str_dup("the command of an earlier --run is still running. If it is not, add --ssh") : nullptr;
}

/* Waits for the command of --run, lifts the node's ban, and waits until it is in sync. Its parameters, step->data unless NULL, are set
 * while it is down, or Pacemaker would restart it for them. */
static int server_start(const struct job_step *step)
{
	struct job *job = step->job;
	if (remote_is_allowed(step->node))
		(void)remote_run_long(step->node, WORDS("user_command_wait"), &job->err);
	if (job_wait(job, step->node, why_not_idle, WAIT_ACTION_MS))
		return -1;
	if (database_node(job->database, step->node)->failure) /* or Pacemaker would not try again for a while */
		(void)resource_call(job, job->database->name, WORDS("--cleanup", "--node", step->node));
	if ((step->data && node_parameters_set(job, step->node, step->data)) || server_unban(job) ||
	    job_wait(job, step->node, why_not_started, WAIT_ACTION_MS) || job_wait(job, step->node, why_not_in_sync, WAIT_SOON_MS))
		return -1;
	clock_pause_ms(MONITOR_MS); /* the first monitor says that the server replicates, and a moment later what is wrong with it */
	return job_wait(job, step->node, why_not_in_sync, WAIT_SOON_MS);
}

void server_start_add(struct job *job, const char *node, struct words *parameters)
{
	job_leaves(job, "%s is not in sync, and `systole` shows why. " JOB_AGAIN "%s", node,
		   job->request->set ? " To go back, run it without --set." : "");
	job_add(job, server_start, parameters, node, "Start the %s %s, and wait until it is in sync", instance_noun(job, node), node);
}

int node_empty(const struct job_step *step)
{
	return remote_run(step->node, WORDS("systole_call", "restore", "--empty", "--yes", "--database", step->job->database->name),
			  nullptr, &step->job->err);
}
