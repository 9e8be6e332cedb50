#include "cli/commands/switchover_address.h"

#include "cli/job/wait.h"
#include "cli/query/gather.h"
#include "cli/view/hook.h"
#include "cli/view/judge.h"
#include "cli/view/virtual_ip.h"
#include "io/clock.h"

enum {
	ARRIVAL_MS = 180000, /* the start timeout that providers' agents advise */
	LOOK_MS = 250,
	QUIET_MS = 2000,
};

static char *why_not_reached(const struct job *job, const char *name)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	const struct database *now = database_gather_again(job->database, &overview);
	const struct node_view *node = now ? database_node(now, name) : nullptr;
	if (!node)
		return str_dup("Pacemaker does not answer");
	char *why = why_not_addressed(&overview, now, node);
	return why ? why : why_not_announced(now, node);
}

int new_primary_check(struct job *job, const char *primary)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	const struct database *now = database_gather_again(job->database, &overview);
	if (!now || database_primary(now) == database_node(now, primary))
		return 0;
	return job_fail(job, "%s has lost the role just after its promotion: systole why %s", primary, primary);
}

int clients_arrival_wait(struct job *job, const char *primary)
{
	_cleanup_free_ char *why = nullptr, *shown = nullptr;
	const char *program = hook_program(job->database);
	uint64_t began_ms = clock_now_ms();
	if (!program && !virtual_ip_has_provider(&job->overview, job->database))
		return 0;
	for (struct wait wait = {.limit_ms = ARRIVAL_MS, .every_ms = LOOK_MS}; wait_more(&wait);) {
		if (new_primary_check(job, primary))
			return -1;
		str_set(&why, nullptr);
		if (!(why = why_not_reached(job, primary)))
			return job_say("%s %.1f s later.", program ? "on_role_change has succeeded there" : "The address has followed",
				       (double)(clock_now_ms() - began_ms) / 1000);
		if (clock_now_ms() - began_ms < QUIET_MS || str_equal(why, shown))
			continue;
		job_say("Waiting: %s", why);
		str_set(&shown, why);
	}
	return job_fail(job, "%s is the primary, but clients may not reach it: %s", primary, why ? why : "the wait was cancelled");
}
