/* node_list.h - keeps the other site's list of this site's nodes up to date. That site asks those nodes before it takes over. */
#pragma once

#include "cli/job/job.h"

/* Adds a step that gives the other site the present nodes, if this site knows nodes there. `gone` has the names and addresses of a node that
 * has left, or is NULL; it must outlive the job's run. If the other site cannot be told, the step says what to run there, and succeeds. */
void node_list_add(struct job *job, char *gone);
/* Returns the list `stored` without the words of `gone`, and with all of `present`. Other words stay, because an administrator may have
 * added addresses. Any list may be NULL. The caller frees. */
char *node_list_merge(const char *stored, const char *present, const char *gone);
