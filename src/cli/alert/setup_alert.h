/* setup_alert.h - the part of `systole setup` that gives the alert agent a recipient. */
#pragma once

#include "cli/job/job.h"

struct alert_plan {
	char *address; /* of the recipient; NULL: there is to be none */
	struct words machines, databases;
};
void alert_plan_clear(struct alert_plan *plan);

/* Makes the plan for a new database from --alert. A person who has had to answer other questions is asked for the recipient. */
int alert_plan_make(struct job *job, const struct setup *setup, struct alert_plan *ret);
/* Adds a step that sends a test message from each machine that can be reached. This and the next two do nothing without a recipient. */
void alert_test_add(struct job *job, struct alert_plan *plan);
/* Adds a step that puts the alert into the CIB, and enables the timer that looks for troubles. */
void alert_load_add(struct job *job, struct alert_plan *plan);
/* Prints the command that puts the alert into the CIB. */
void alert_command_print(const struct alert_plan *plan);

/* `systole setup --alert` for the databases that a cluster has. */
int alert_command(struct job *job);
