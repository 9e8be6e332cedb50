/* survey.h - the look before an adoption: the old primary, the nodes, whoever replicates with them, and their machines. Changes nothing. */
#ifndef SYSTOLE_CLI_ADOPT_SURVEY_H
#define SYSTOLE_CLI_ADOPT_SURVEY_H

#include <stdbool.h>
#include <stddef.h>

#include "cli/upkeep/job.h"
#include "core/config/config.h"
#include "core/config/credentials.h"
#include "core/setup/adopt.h"
#include "run/node/context.h"

struct survey {
	struct job *job;
	struct config config; /* with the old primary that is meant */
	char *named;	      /* that one, as the parameter has it */
	struct account login;
	char *address_resource, *prefix;
	struct adoption seen;
	struct context **links; /* to each of those servers; without a session where its login is not done */
};

/* job and login are filled in. -1: it cannot even begin. */
int survey_take(struct survey *survey);
/* A new session to that server. */
int survey_connect(struct survey *survey, size_t number);
/* Of the server on that node; 0, as for the old primary's: there is none. */
size_t survey_number(const struct survey *survey, const char *node);
/* Two nodes, of which one still has the old primary. */
bool survey_is_pair(const struct survey *survey);
/* Prints what is in the way, and what is worth knowing; -1: something is in the way. */
int survey_judge(struct survey *survey, enum adopt_stage stage);
/* Makes the resource's parameter old_primary this; NULL: removes it. */
int survey_name(struct survey *survey, const char *value);
/* Stops the node's own server, has Pacemaker start one in its place, and waits until that is as wanted. */
int survey_admit(struct survey *survey, size_t number, job_condition *missing);
void survey_clear(struct survey *survey);

#endif
