/* ticket.h - the steps that the actions of `systole site` share. */
#pragma once

#include "cli/job/job.h"
#include "cli/job/wait.h"
#include "cli/site/describe.h"
#include "core/replica/decide_site.h"

#define SITE_MINORITY "If nodes of this site are gone for good, see \"A site without its majority\" in the guide."

/* A step that revokes this site's ticket, and waits until the CIB says so. */
int ticket_revoke(const struct job_step *step);
/* Grants this site's ticket, and waits until clients can write here. */
int ticket_grant_wait(struct job *job);
/* Refuses a cluster without quorum, without another site, or without a ticket. */
int ticket_require(struct job *job);
/* Finds a node of the other site that answers over ssh: HOST, or else one of those that the setup has stored. Gives its name, to be freed,
 * and replaces *other by its description. `option` is the action's, for the refusal. */
int other_site_reach(struct job *job, const char *option, char **ret_host, struct site_description *other);
/* Refuses unless the two are the sites of one database, and a command may move their tickets. */
int sites_check(struct job *job, const char *host, const struct site_description *own, const struct site_description *other);
/* Prints where clients write now. Returns 0. */
int active_say(const struct job *job);
/* Returns NULL if the node replicates from the other site, else what is awaited. */
job_why_not why_not_following;
