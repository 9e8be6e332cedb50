#include "cli/alert/setup_alert.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "cli/alert/recipients.h"
#include "cli/job/pacemaker.h"
#include "cli/job/remote.h"
#include "cli/term/prompt.h"
#include "core/setup/setup_words.h"
#include "io/proc_program.h"

#define TIMER "systole-metrics.timer"

void alert_plan_clear(struct alert_plan *plan)
{
	free(plan->address);
	words_clear(&plan->machines);
	words_clear(&plan->databases);
	*plan = (struct alert_plan){0};
}

static int address_take(struct job *job, const char *address, struct alert_plan *plan)
{
	if (why_not_recipient(address))
		return job_fail(job, "--alert: %s", why_not_recipient(address));
	str_set(&plan->address, address);
	return 0;
}

static void address_ask(struct job *job, struct alert_plan *plan)
{
	for (;;) {
		fputs("Who is to be told of failovers and troubles? A mail address, a URL or a program.\nOr nobody: press Enter.\n> ",
		      stderr);
		_cleanup_free_ char *line = line_read();
		if (str_empty(line) || address_take(job, line, plan) == 0)
			return;
		failure_print(stderr, "", &job->err);
	}
}

int alert_plan_make(struct job *job, const struct setup *setup, struct alert_plan *ret)
{
	const struct request *request = job->request;
	*ret = (struct alert_plan){.machines = setup_members(setup)};
	words_add(&ret->databases, "db");
	if (request->alert)
		return address_take(job, request->alert, ret);
	/* A command line that has needed no answer so far must not begin to wait for one. */
	if (isatty(STDIN_FILENO) && !request->answers[SETUP_ADDRESS])
		address_ask(job, ret);
	return 0;
}

/* Returns a <configuration> with the alert. Its ids are those that the manual has always had, so that it extends one that was made by hand. */
static char *alerts_xml(const struct alert_plan *plan)
{
	_cleanup_free_ char *address = word_as_xml(plan->address);
	struct strbuf xml = {0};
	strbuf_add(&xml, "<configuration><alerts><alert id=\"systole\" path=\"" ALERT_AGENT "\"><select><select_attributes>");
	for (char **name = plan->databases.items; *name; name++)
		strbuf_addf(&xml, "<attribute id=\"%s-change\" name=\"%s-change\"/><attribute id=\"%s-trouble\" name=\"%s-trouble\"/>",
			    *name, *name, *name, *name);
	strbuf_addf(&xml, "</select_attributes></select><recipient id=\"systole-mail\" value=\"%s\"/></alert></alerts>", address);
	strbuf_add(&xml, "</configuration>");
	return strbuf_take(&xml);
}

void alert_command_print(const struct alert_plan *plan)
{
	if (!plan->address)
		return;
	_cleanup_free_ char *xml = alerts_xml(plan), *quoted = word_quoted(xml);
	printf(CONFIGURATION_ADD " %s\n", quoted);
}

static int test_send(const struct job_step *step)
{
	const struct alert_plan *plan = step->data;
	const struct recipient recipient = {.address = plan->address, .agent = (char *)ALERT_AGENT};
	const char *database = plan->databases.items[0];
	for (char **node = plan->machines.items; *node; node++) {
		if (!remote_is_allowed(*node)) {
			job_say("Without --ssh, it is not tested whether %s can send.", *node);
			continue;
		}
		_cleanup_free_ char *message =
		    str_printf("%s: test message from %s\n\nsystole setup has sent this. You will be told of each "
			       "change of the primary,\nand when a lasting trouble begins and is over.",
			       database, *node);
		if (recipient_send(&recipient, *node, database, NEWS_TROUBLE, message, &step->job->err))
			return error_wrap(&step->job->err, "%s cannot send", *node);
		job_say("%s has sent a test message. Check that it arrives.", *node);
	}
	return 0;
}

static int alert_load(const struct job_step *step)
{
	const struct alert_plan *plan = step->data;
	_cleanup_free_ char *xml = alerts_xml(plan);
	if (configuration_add(step->job, xml))
		return -1;
	for (char **node = plan->machines.items; *node; node++) {
		if (!remote_is_allowed(*node))
			printf("On %s, unless it was done there: systemctl enable --now " TIMER "\n", *node);
		else if (remote_run(*node, WORDS("units_enable", TIMER), nullptr, &step->job->err))
			return -1;
	}
	return 0;
}

void alert_test_add(struct job *job, struct alert_plan *plan)
{
	if (plan->address)
		job_add(job, test_send, plan, nullptr, "Send a test message");
}

void alert_load_add(struct job *job, struct alert_plan *plan)
{
	if (plan->address)
		job_add(job, alert_load, plan, nullptr, "Set up the notifications");
}

int alert_command(struct job *job)
{
	_cleanup_(alert_plan_clear) struct alert_plan plan = {0};
	const struct request *request = job->request;
	const struct overview *overview = &job->overview;
	if (address_take(job, request->alert, &plan))
		return job_misused(job);
	if (job_begin(job, JOB_NO_DATABASE) || request_gather(request, &job->overview))
		return job_misused(job);
	for (size_t i = 0; i < overview->count; i++)
		if (request_selects(request, &overview->databases[i]))
			words_add_one(&plan.databases, overview->databases[i].name);
	if (!plan.databases.count)
		return job_fail(job, "this cluster has no database");
	for (size_t i = 0; i < overview->size; i++)
		words_add_one(&plan.machines, overview->databases[0].nodes[i].name);
	if (!request->apply && !request->dry_run) {
		alert_command_print(&plan);
		return 0;
	}
	job_leaves(job, "The cluster was not changed. " JOB_AGAIN);
	alert_test_add(job, &plan);
	job_leaves(job, "The test message was sent. " JOB_AGAIN);
	alert_load_add(job, &plan);
	return job_run(job) ? -1 : job_say("Done: the recipient is told of changes of the primary, and of lasting troubles.");
}
