#include "cli/upkeep/reboot.h"

#include <string.h>

#include "cli/job/local_node.h"
#include "cli/job/remote.h"
#include "cli/job/wait.h"
#include "cli/upkeep/server_steps.h"
#include "cli/view/safety.h"
#include "io/clock.h"
#include "io/proc_program.h"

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

void reboot_add(struct job *job, const char *node)
{
	job_leaves(job, "%s may be rebooting, and its server stays down. When the node is back in the cluster, run the same command again.",
		   node);
	job_add(job, node_reboot, nullptr, node, "Reboot %s, and wait until it is back in the cluster", node);
}

void own_reboot_add(struct job *job, const char *node)
{
	if (program_call(WORDS("systemctl", "is-enabled", "--quiet", "pacemaker"), &job->err))
		job_say("%s does not start the cluster at boot. After its reboot, run there: systemctl start pacemaker", node);
	job_leaves(job, "Only this node's reboot is left: systole restart %s --reboot", node);
	job_add(job, node_reboot, nullptr, node, "Reboot %s, this node, which ends the command", node);
}
