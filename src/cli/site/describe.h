/* describe.h - what one site tells the other about itself: `systole site --describe` prints it as lines of key=value, over ssh. */
#pragma once

#include "cli/job/job.h"

/* A member is NULL where the site has said nothing. */
struct site_description {
	char *other_site, *ticket, *granted;
	char *obstacle;	 /* why no command may move its ticket */
	char *holder;	 /* of its cluster lock */
	char *primary;	 /* its name */
	char *standby;	 /* it is a standby site */
	char *following; /* it is a healthy one */
	char *single;	 /* it has one node, and so cannot be one */
	char *forgotten; /* its ticket is neither granted nor revoked, as after a restart of all nodes */
	char *epoch;	 /* the highest that its nodes have recorded or promised; NULL: a release before 0.6.0 */
	char *writing;	 /* why it may acknowledge writes, now or soon; also NULL before 0.6.0 */
	char *unsettled; /* why `position` may not be its last */
	char *position;	 /* all that its servers have executed */
	char *identity, *flavour, *series;
	char *nodes, *server_ids; /* lists */
	char *reads;		  /* its address for reads */
	char *port, *tls, *credentials, *certificates, *binary, *config, *datadir;
};

/* Returns the description of the job's site as text. The caller frees. */
char *site_describe(const struct job *job);
/* Returns the same, parsed. The caller clears. */
struct site_description own_description(const struct job *job);
/* Returns why the job's site may acknowledge writes, now or soon, or NULL. The caller frees. */
char *why_site_may_write(const struct job *job);
/* Parses that text. Control characters in it become question marks. The caller clears. */
struct site_description site_description_parse(const char *text);
/* Replaces *description by that of the site which the host is in. */
int site_description_fetch(struct job *job, const char *host, struct site_description *description);
/* Loads the resource's parameters, with the credentials file that its instances use by default. */
[[nodiscard]] int site_config_load(const struct database *database, struct config *ret, struct error *err);
void site_description_clear(struct site_description *description);
/* Runs `systole` with these arguments on a host of the other site, for the same database and with the same way to log in. */
int other_site_run(struct job *job, const char *host, const char *const *arguments);
