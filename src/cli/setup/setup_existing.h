/* setup_existing.h - finds the database that the nodes already have, so that the resource gets its locations and the nodes its settings.
 * With ssh it looks at all nodes, else at this one. It changes nothing on them. */
#ifndef SYSTOLE_CLI_SETUP_SETUP_EXISTING_H
#define SYSTOLE_CLI_SETUP_SETUP_EXISTING_H

#include "base/error.h"
#include "cli/setup/installation.h"
#include "cli/setup/site_options.h"
#include "core/setup/setup.h"

struct existing {
	const char *node; /* one of the setup's; NULL: none could be looked at */
	bool runs;
	struct installation installation;
};

/* Chooses the node with data, else the first one, and adds its config, datadir, socket and port to the parameters. Refuses when the resource
 * might serve another directory than the one that holds the data. */
int existing_find(struct setup *setup, struct existing *existing, struct error *err);
/* Compares the nodes' option files with the settings of that database, and refuses differences unless site->choice allows them. */
int existing_compare(const struct setup *setup, bool ssh, const struct existing *existing, struct site_options *site, struct error *err);
void existing_clear(struct existing *existing);

#endif
