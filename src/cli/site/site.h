/* site.h - the actions of `systole site`. Each has a file of its own. */
#pragma once

#include "cli/job/job.h"

#define SINGLE_NO_STANDBY "a single node does not replicate from another site"
#define SITE_RENEW "To make it a standby site, see \"A site without its majority\" in the guide"

int standby_set_up(struct job *job);
int active_prepare(struct job *job);
int site_switch(struct job *job);
int site_take_over(struct job *job);
int site_take_back(struct job *job);
/* Raises this node's promise, as a step of site_take_back(). Refuses at an active site. */
int site_promise(struct job *job);
int site_rejoin(struct job *job);
