#include "cli/upkeep/job.h"

#include <libxml/parser.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/query/gather.h"
#include "cli/setup/setup_nodes.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "cli/view/safety.h"
#include "cli/view/xpath.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "io/clock.h"
#include "io/proc.h"

#define LOOK_MS 1000
#define LOCK "/run/systole-upkeep"

__attribute__((format(printf, 1, 0))) static char *text_of(const char *format, va_list arguments)
{
	char *text = NULL;
	if (vasprintf(&text, format, arguments) < 0)
		abort();
	return text;
}

void job_say(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	_cleanup_free_ char *text = text_of(format, arguments);
	va_end(arguments);
	line_print(text);
	fflush(stdout);
}

int job_do(struct job *job, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	_cleanup_free_ char *script = text_of(format, arguments);
	va_end(arguments);
	return program_run((char *const[]){(char *)"/usr/bin/env", (char *)"HOME=/root", (char *)"sh", (char *)"-e", NULL}, script, false,
			   &job->err);
}

int job_reaches(struct job *job, const char *node)
{
	if (!job->request->ssh)
		return error_set(&job->err, OCF_ERR_ARGS,
				 "this command must run steps on the other nodes: add --ssh to let it log in there as root");
	return node_run(node, ":", NULL, &job->err) ? error_wrap(&job->err, "root needs a key for %s (ssh-copy-id)", node) : 0;
}

int job_knows(struct job *job, const char *node, const char *command)
{
	_cleanup_free_ char *script =
	    str_printf("systole --help 2>&1 | grep -q '^  %s ' || { echo 'install or upgrade Systole there first' >&2; exit 1; }", command);
	return node_run(node, script, NULL, &job->err);
}

char *job_find(const struct job *job, const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	_cleanup_free_ char *expression = text_of(format, arguments);
	va_end(arguments);
	xmlDoc *document = xmlReadDoc(BAD_CAST job->overview->cib, NULL, NULL, XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	xmlXPathContext *xpath = xmlXPathNewContext(document);
	char *found = xpath_text(xpath, xmlDocGetRootElement(document), expression);
	xmlXPathFreeContext(xpath);
	xmlFreeDoc(document);
	return found;
}

bool job_look(struct job *job)
{
	struct overview now;
	struct database *database = database_gather_again(job->database, &now);
	overview_clear(database ? job->overview : &now);
	if (!database)
		return false;
	*job->overview = now;
	job->database = database;
	positions_gather(database);
	return true;
}

int job_await(struct job *job, const char *node, job_condition *missing, uint64_t patience_ms)
{
	_cleanup_free_ char *said = NULL;
	for (uint64_t since_ms = clock_now_ms();; clock_pause_ms(LOOK_MS)) {
		const struct node_view *now = job_look(job) ? database_node(job->database, node) : NULL;
		_cleanup_free_ char *why = now ? missing(job, now) : str_dup("Pacemaker reports nothing about it");
		if (!why)
			return 0;
		if (!str_equal(why, said))
			job_say("  %s: %s", node, why);
		if (now && !now->failure && (now->published.worker == TRI_YES || now->trouble_id == REASON_REPLICATION_LAG))
			since_ms = clock_now_ms();
		str_set(&said, why);
		if (clock_now_ms() > since_ms + patience_ms)
			return error_set(&job->err, OCF_ERR_GENERIC, "%s: %s", node, why);
	}
}

bool job_is_troubled(const struct node_view *node)
{
	static const enum reason harmless[] = {REASON_CERTIFICATE, REASON_ARCHIVE_LATE, REASON_ARCHIVE_WITHOUT_BACKUP,
					       REASON_KILL_PLUGIN_MISSING, REASON_EVENTS_NOT_RUNNING};
	for (size_t i = 0; i < ARRAY_LENGTH(harmless); i++)
		if (node->trouble_id == harmless[i])
			return false;
	return !str_empty(node->trouble);
}

char *job_in_sync(const struct job *job, const struct node_view *node)
{
	if (node->failure || (node->online && !node->stopped && job_is_troubled(node)))
		return str_dup(node->failure ? node->failure : node->trouble);
	/* Until the primary has seen that, it goes on alone, and nobody could take over. */
	if (node->unfit_id == REASON_PRIMARY_RAN_ALONE && node_receives(job->database, node))
		return str_dup("the primary does not wait for it yet");
	bool leaf = node->online && !node->stopped && node->published.role == ROLE_LEAF && str_equal(node->state, "leaf");
	if (leaf || node == database_primary(job->database) || node_receives(job->database, node))
		return NULL;
	return node->online && !node->stopped && !node->standby ? str_dup("it does not replicate yet") : node_state(node);
}

char *job_may_stop(const struct job *job, const struct node_view *node)
{
	enum tri may;
	_cleanup_free_ char *answer = node_stop_verdict(job->overview, job->database, node, &may);
	return may == TRI_YES ? NULL : str_printf("may it stop? %s", answer);
}

char *job_started(const struct job *job, const struct node_view *node)
{
	(void)job;
	return node->failure || (!node->stopped && node->published.role != ROLE_UNKNOWN) ? NULL : str_dup("its server is starting");
}

char *job_stopped(const struct job *job, const struct node_view *node)
{
	(void)job;
	return node->stopped ? NULL : str_dup("its server is stopping");
}

bool job_agreed(struct job *job, const char *plan)
{
	fputs(plan, stdout);
	job->err = (struct error){0};
	if (job->request->dry_run)
		puts("Nothing has changed: this was a dry run.");
	job->agreed = !job->request->dry_run && prompt_confirm(job->request->yes);
	return job->agreed;
}

bool job_name_is_plain(const char *name)
{
	return *name && *name != '-' && !name[strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_")];
}

static int job_check(struct job *job, bool needs_primary)
{
	const struct database *database = job->database;
	int lock;
	if (!database->clone || (needs_primary && !database_primary(database)))
		return error_set(&job->err, OCF_ERR_GENERIC, "there is no primary: systole why");
	for (size_t i = 0; i < database->count; i++) {
		if (!job_name_is_plain(database->nodes[i].name))
			return error_set(&job->err, OCF_ERR_GENERIC, "the name %s has more than letters, digits and .-_",
					 database->nodes[i].name);
		if (!database->managed || database->nodes[i].maintenance)
			return error_set(&job->err, OCF_ERR_GENERIC, "end the maintenance first: systole check");
	}
	return proc_lock(LOCK, &lock, &job->err) ? error_wrap(&job->err, "another such command is running on this node") : 0;
}

static int job_go(const struct request *request, struct overview *overview, int (*work)(struct job *job), bool needs_primary)
{
	struct job job = {.request = request, .overview = overview, .database = chosen(request, overview)};
	if (!job.database)
		return 2;
	positions_gather(job.database);
	if (job_check(&job, needs_primary) == 0 && work(&job) == 0)
		return 0;
	if (!*job.err.sentence)
		return request->dry_run ? 0 : 1;
	str_plain(job.err.sentence, ' ');
	_cleanup_free_ char *why = text_split_command(job.err.sentence);
	job_say("%s: %s", job.agreed ? "Stopped" : "Refused, and nothing has changed", why);
	if (job.agreed)
		job_say("When that is fixed, run the command again.");
	return 1;
}

int job_run(const struct request *request, struct overview *overview, int (*work)(struct job *job))
{
	return job_go(request, overview, work, true);
}

int job_run_without_primary(const struct request *request, struct overview *overview, int (*work)(struct job *job))
{
	return job_go(request, overview, work, false);
}
