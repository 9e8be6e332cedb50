/* site.c - `systole site`: chooses the action. */
#include "cli/commands.h"

#include <stdio.h>

#include "cli/site/describe.h"
#include "cli/site/site.h"
#include "cli/site/ticket.h"
#include "cli/view/judge.h"

/* Revokes the ticket for the resource agent. It takes no lock, and prints nothing if the ticket is not granted. */
static int site_revoke(struct job *job)
{
	if (job_begin(job, JOB_ASKS))
		return -1;
	const struct site_view *site = &job->database->site;
	if (!site->ticket && database_primary(job->database))
		return job_fail(job, "no ticket decides whether this site has a primary, so stop it yourself: pcs resource disable %s",
				job->database->clone ? job->database->clone : job->database->name);
	if (!site->granted)
		return 0;
	job_add(job, ticket_revoke, nullptr, nullptr, "Revoke the ticket %s: writes end at this site", site->ticket);
	return job_run(job);
}

int site_command(struct job *job)
{
	const struct request *request = job->request;
	if (request->describe_site) {
		_cleanup_free_ char *text = job_begin(job, 0) ? nullptr : site_describe(job);
		return text && fputs(text, stdout) >= 0 ? 0 : -1;
	}
	if (request->revoke)
		return site_revoke(job);
	if (request->promise)
		return site_promise(job);
	if (request->take_back)
		return site_take_back(job);
	if (request->prepare)
		return active_prepare(job);
	if (request->standby_of)
		return standby_set_up(job);
	return request->site_switchover ? site_switch(job) : request->take_over ? site_take_over(job) : site_rejoin(job);
}
