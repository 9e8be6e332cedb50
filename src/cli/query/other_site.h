/* other_site.h - asks the servers of the other site, with the account of the section [site]. Changes nothing. */
#pragma once

#include "cli/view/overview.h"

/* What one server of the other site has said. */
struct site_answer {
	bool alive;		   /* a server listens there, even if it has refused the login */
	enum tri writable;	   /* UNKNOWN: it has not said */
	struct gtid_set *position; /* NULL: it has not said, and err says why */
	uint64_t epoch;		   /* the highest epoch marker in its data */
	struct error err;
};

/* Asks the server on a host of the other site, or at the parameter other_site for NULL, for up to limit_ms. The caller clears. */
struct site_answer other_site_ask(const struct database *database, const char *host, uint64_t limit_ms);
void site_answer_clear(struct site_answer *answer);
/* Asks the server at the parameter other_site, if there is one, and stores its answer in database->site. */
void other_site_gather(struct database *database);
/* Asks the other site's nodes if its address is silent and no node here replicates, and stores what they have in database->site.held. A site
 * without a primary may have no address, and all the same the last writes. It takes up to four seconds. */
void other_nodes_gather(const struct overview *overview, struct database *database);
