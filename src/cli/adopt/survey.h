/* survey.h - the look before an adoption: the old primary, the nodes, whoever replicates with them, and their machines. Changes nothing. */
#pragma once

#include "cli/job/job.h"
#include "cli/job/wait.h"
#include "core/setup/adopt.h"

struct survey {
	struct job *job;
	struct config config; /* with the old primary that is meant */
	char *named;	      /* that one, as the parameter has it */
	struct account login;
	char *address_resource, *prefix;
	struct adoption seen;
	struct context **links; /* to each of those servers; without a session where its login is not done */
};

/* Finds and reads the old primary, the nodes, their replicas and their machines; a failed login is only noted. It takes a lock on the old
 * primary, and refuses a second adoption, a missing host name, and other_site. The caller has filled in job and login. */
int survey_take(struct survey *survey);
/* Opens a new session to the server with that index, and notes how the login went. */
int survey_connect(struct survey *survey, size_t number);
/* Returns the index of the server with that name, or 0, the old primary's, if there is none. */
size_t survey_number(const struct survey *survey, const char *node);
/* Returns whether the cluster has two database nodes, of which one still runs the old primary. */
bool survey_is_pair(const struct survey *survey);
/* Prints the obstacles to that stage of the adoption, and the warnings. Fails if an obstacle blocks it. */
int survey_judge(struct survey *survey, enum adopt_stage stage);
/* Sets the parameter old_primary, or deletes it for NULL, and waits for the reload. Does nothing if it has that value already. */
int old_primary_store(struct survey *survey, const char *value);
/* Waits until Pacemaker has started the server with that index, and why_not returns NULL for it. On a node that is not adopted yet, it
 * first stops and masks the system's own server, if that machine was reached, and lifts the ban. */
int node_adopt(struct survey *survey, size_t number, job_why_not *why_not);
void survey_clear(struct survey *survey);
