/* setup.h - the part of `systole setup` that makes a new database. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_H
#define SYSTOLE_CLI_SETUP_SETUP_H

#include "cli/job/job.h"

/* Prints or runs the commands that configure a cluster, or prepares this machine for one. */
int setup_create(struct job *job);

#endif
