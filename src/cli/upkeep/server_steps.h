/* server_steps.h - the steps that take one node's server down and bring it back while writes go on. */
#pragma once

#include "cli/job/job.h"
#include "cli/job/wait.h"

/* Switches over if the step's node is the primary, and waits up to a minute until writes would go on without that node. */
int node_vacate(const struct job_step *step);
/* Moves the data of the step's stopped node aside, so that its data directory is empty. */
int node_empty(const struct job_step *step);
/* Waits until why_not returns NULL for the step's stopped node. If that fails, it lets the server start again, because the cluster needs it. */
int stopped_node_confirm(const struct job_step *step, job_why_not *why_not);
/* Adds the step that calls node_vacate(), bans the node's server and waits for its stop. It also sets job_leaves() for later steps. */
void server_stop_add(struct job *job, const char *node);
/* Adds the step that starts the server again and waits until it is in sync. Parameters, unless NULL, replace those of that node. */
void server_start_add(struct job *job, const char *node, struct words *parameters);
