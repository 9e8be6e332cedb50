/* site_options.h - compares the nodes' option files with the options of the server that has the data, and copies what they lack when asked to.
 * It only appends to option files. */
#ifndef SYSTOLE_CLI_SETUP_SITE_OPTIONS_H
#define SYSTOLE_CLI_SETUP_SITE_OPTIONS_H

#include <stdbool.h>

#include "base/error.h"
#include "cli/query/settings.h"
#include "cli/setup/installation.h"
#include "core/config/config.h"
#include "core/setup/setup.h"

struct site_options {
	const struct config *config;
	enum settings_choice choice;
	bool outside; /* the source is no node, so its datadir, socket and port are its own */
	char *source;
	struct settings settings;
	struct words lacking; /* the nodes that get a copy */
	bool stops;	      /* a node differs, and nobody has said what to do */
};

/* Parses the value of --settings, and prints what is wrong with it. */
bool settings_choice_parse(const char *text, enum settings_choice *ret);
/* Takes a server's options as the site's. The caller has filled in config, choice and outside. */
void site_options_take(struct site_options *site, const char *host, const struct installation *installation);
/* Prints how a node differs, and changes nothing. Fails if the node cannot be read, or could not use an option that is to be copied. */
int site_options_compare(struct site_options *site, const char *node, struct error *err);
/* Appends the missing options on the nodes that were compared, and reads them again. */
int site_options_copy(const struct site_options *site, struct error *err);
void site_options_clear(struct site_options *site);

#endif
