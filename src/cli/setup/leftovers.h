/* leftovers.h - finds and saves the data and the state that a machine has from earlier use, so that it joins a cluster as an empty node.
 * It deletes nothing. */
#pragma once

#include "cli/job/job.h"

/* Prints any data and state that the host has, and adds the step that saves them once its server is down. Too old a Systole fails. */
int leftovers_add(struct job *job, const char *host, struct config *config);
/* Refuses a witness whose data directory is not empty, and adds the step that saves any state. The host is in no cluster. */
int witness_leftovers_add(struct job *job, const char *host, struct config *config);
/* Adds the steps that save the state of a new cluster's machines without data. Refuses a node with both state and data, unless all have
 * them: that is the same cluster again. Without --ssh it looks only at this machine. */
int setup_leftovers_add(struct job *job, const struct setup *setup, struct config *config);
/* Moves this machine's data and state aside, for `systole setup --save-data`. Refuses on a node of a cluster. */
[[nodiscard]] int leftovers_save_here(const char *resource, const char *datadir, struct error *err);
