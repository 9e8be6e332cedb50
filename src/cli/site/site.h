/* site.h - the actions of `systole site`. Each has a file of its own. */
#ifndef SYSTOLE_CLI_SITE_SITE_H
#define SYSTOLE_CLI_SITE_SITE_H

#include "cli/job/job.h"

int standby_set_up(struct job *job);
int active_prepare(struct job *job);
int site_switch(struct job *job);
int site_take_over(struct job *job);
int site_rejoin(struct job *job);

#endif
