#include "cli/setup/setup_wait.h"

#include "cli/job/remote.h"
#include "cli/job/wait.h"
#include "cli/query/gather.h"
#include "cli/view/notes.h"
#include "io/proc_program.h"

#define START_MS 300000

/* Returns what the database's nodes report, as sentences that each follow a full stop. The caller frees. */
static char *reports_text(const char *id)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	struct strbuf text = {0};
	(void)overview_gather(id, &overview, &(struct error){0});
	for (size_t i = 0; i < overview.count; i++) {
		_cleanup_(notes_clear) struct notes notes = notes_collect(&overview.databases[i], nullptr);
		for (size_t n = 0; str_equal(overview.databases[i].name, id) && n < notes.count; n++)
			strbuf_addf(&text, ". %s: %s", notes.items[n].nodes, notes.items[n].text);
	}
	return strbuf_take(&text);
}

/* Waits until the resource runs in one of the roles, and returns that node's name, to be freed. After five minutes, or one minute after it
 * first sees a failed action, it returns NULL. The job's error is then `id` followed by the text `missing`. */
static char *resource_wait(struct job *job, const char *id, const char *roles, const char *missing)
{
	_cleanup_free_ char *last = str_printf("//failure[starts-with(@op_key, '%s_')][@exitcode < %d][last()]", id, OCF_DEGRADED);
	for (struct wait wait = {.limit_ms = START_MS}; wait_more(&wait);) {
		_cleanup_(overview_clear) struct overview status = {0};
		_cleanup_free_ char *xml = nullptr;
		const struct program crm_mon = {
		    .argv = WORDS("crm_mon", "-1", "--output-as=xml"), .limit_ms = WAIT_ANSWER_MS, .ret_output = &xml, .unlogged = true};
		if (program_run(&crm_mon, &job->err) || overview_read(xml, &status, &job->err))
			continue;
		char *node = overview_find(
		    &status, "string(//resource[@id='%s'][contains('%s', @role)][@failed='false'][not(@pending)]/node/@name)", id, roles);
		if (node)
			return node;
		_cleanup_free_ char *failure =
		    overview_find(&status, "normalize-space(concat(%s/@node, ' ', %s/@exitstatus, ' ', %s/@exitreason))", last, last, last);
		if (failure && wait.limit_ms == START_MS) /* Pacemaker tries again, and on other nodes */
			wait = (struct wait){.limit_ms = WAIT_SOON_MS};
		_cleanup_free_ char *why = failure ? str_printf(". It has failed on %s", failure) : reports_text(id);
		job_fail(job, "%s %s%.420s", id, missing, why);
		job_progress("Waiting for %s%s", id, why);
	}
	return nullptr;
}

int first_start_wait(const struct job_step *step)
{
	const struct setup *setup = step->data;
	for (size_t i = 0; i < setup->device_count; i++) {
		_cleanup_free_ char *node =
		    resource_wait(step->job, setup->devices[i].items[0], "Started", "does not start, and a failover needs fencing");
		if (!node)
			return -1;
	}
	_cleanup_free_ char *primary = resource_wait(step->job, "db", "Promoted Master", "has no primary"),
			    *holder = primary && setup->ip ? resource_wait(step->job, "vip", "Started", "does not start") : nullptr;
	if (!primary || (setup->ip && !holder))
		return -1;
	return job_say("Done: %s is the primary%s%s. `systole` shows the replicas; run `systole check --ssh`.", primary,
		       setup->ip ? ", at " : "", OR_EMPTY(setup->ip));
}
