/* setup.h - the part of `systole setup` that makes a new database. */
#pragma once

#include "cli/job/job.h"

/* Prints or runs the commands that configure a cluster, or prepares this machine for one. */
int setup_create(struct job *job);
