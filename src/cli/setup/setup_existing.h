/* setup_existing.h - finds the database that the nodes already have, so that the resource gets its locations and the nodes its settings.
 * With ssh it looks at all nodes, else at this one. It changes nothing on them. */
#pragma once

#include "base/error.h"
#include "cli/setup/installation.h"
#include "cli/setup/site_options.h"
#include "core/setup/setup.h"

struct existing {
	const char *node; /* one of the setup's; NULL: none could be looked at */
	bool runs;
	struct installation installation;
};

/* Chooses a reachable node: the old primary, else one whose server runs with data, one with data, this node, the first. Adds its config,
 * datadir, socket and port to the parameters, unless given or default. Refuses if the data may be in another directory. */
[[nodiscard]] int existing_find(struct setup *setup, struct existing *existing, struct error *err);
/* Prints how the nodes' option files differ from that database's settings, and fills *site. Refuses differences unless site->choice allows
 * them, and with ssh a server_id on two nodes. Does nothing in an adoption, or without existing->node. */
[[nodiscard]] int existing_compare(const struct setup *setup, bool ssh, const struct existing *existing, struct site_options *site,
				   struct error *err);
void existing_clear(struct existing *existing);
