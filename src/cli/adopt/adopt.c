#include "cli/adopt/adopt.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/adopt/cutover.h"
#include "cli/adopt/follow.h"
#include "cli/adopt/machine.h"
#include "cli/adopt/survey.h"
#include "cli/commands/command.h"
#include "cli/query/gather.h"
#include "cli/upkeep/job.h"
#include "cli/view/overview.h"
#include "core/config/param.h"

/* A line of the input, which a terminal does not show. NULL: there is none. The caller wipes and frees. */
static char *password_read(const char *user)
{
	struct termios shown, hidden;
	char *line = NULL;
	size_t room = 0;
	bool terminal = tcgetattr(STDIN_FILENO, &shown) == 0;
	if (terminal) {
		hidden = shown;
		hidden.c_lflag = (hidden.c_lflag & ~(tcflag_t)ECHO) | ECHONL;
		(void)tcsetattr(STDIN_FILENO, TCSAFLUSH, &hidden);
		fprintf(stderr, "Password of %s: ", user);
	}
	if (getline(&line, &room, stdin) < 0)
		str_set(&line, NULL);
	else
		line[strcspn(line, "\r\n")] = '\0';
	if (terminal)
		(void)tcsetattr(STDIN_FILENO, TCSANOW, &shown);
	return line;
}

static int request_check(struct job *job)
{
	const struct request *request = job->request;
	bool begun = !str_empty(env_get(job->database->parameters, "OCF_RESKEY_old_primary"));
	if ((request->finish && request->back) || (request->lost && !request->finish))
		return error_set(&job->err, OCF_ERR_ARGS, "give only one of --finish, --finish --lost and --back");
	if (!job->database->adopting && !request->back && !begun)
		return error_set(&job->err, OCF_ERR_ARGS,
				 "%s is already managed by Systole. An adoption begins with: systole setup --adopt HOST",
				 job->database->name);
	if (!job->database->adopting && !request->back && !request->finish)
		return error_set(&job->err, OCF_ERR_ARGS, "the switchover has begun: run this with --finish, or with --back");
	if (!job->overview->quorum)
		return error_set(&job->err, OCF_ERR_GENERIC, "this part of the cluster has no quorum");
	return 0;
}

static int login_take(struct survey *survey)
{
	struct job *job = survey->job;
	if (str_empty(job->request->user))
		return error_set(&job->err, OCF_ERR_ARGS,
				 "add --user NAME: an account of the old primary that has all privileges, and can log in from the nodes");
	survey->login.user = str_dup(job->request->user);
	survey->login.password = password_read(job->request->user);
	if (!survey->login.password)
		return error_set(&job->err, OCF_ERR_ARGS, "the password of %s is missing: type it, or give it as standard input",
				 job->request->user);
	return 0;
}

static int adopt(struct job *job)
{
	_cleanup_(survey_clear) struct survey survey = {.job = job};
	if (request_check(job) || login_take(&survey) || survey_take(&survey))
		return -1;
	return job->request->finish ? adopt_finish(&survey) : job->request->back ? adopt_back(&survey) : adopt_follow(&survey);
}

bool adopt_is_preview(const struct request *request)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	struct error ignored;
	if (!request->dry_run || !request->node || request->finish || request->back || request->lost)
		return false;
	return overview_gather(NULL, &overview, &ignored) || !overview.count;
}

int adopt_preview(const struct request *request)
{
	char *parameters[] = {(char *)"OCF_RESOURCE_INSTANCE=db", NULL};
	struct database database = {.name = (char *)"db", .clone = (char *)"db-clone", .parameters = parameters, .adopting = true};
	struct job job = {.request = request, .overview = &(struct overview){.cib = (char *)"<cib/>"}, .database = &database};
	_cleanup_(survey_clear) struct survey survey = {.job = &job, .seen.preview = true};
	job_say("No cluster with a database runs here, so only %s is checked.", request->node);
	if (login_take(&survey) || survey_take(&survey) || survey_judge(&survey, ADOPT_FOLLOW)) {
		job_say("Nothing has changed: %s", job.err.sentence);
		return 1;
	}
	printf("Nothing is in the way there. Next:\n    systole setup --apply --ssh --adopt %s\n", request->node);
	return 0;
}

int adopt_command(const struct request *request, struct overview *overview)
{
	if (!request->whole_node)
		return job_run_without_primary(request, overview, adopt);
	const struct database *database = chosen(request, overview);
	return database ? machine_tell(database) : 2;
}
