/* site_options.h - compares the nodes' option files with the options of the server that has the data, and copies what they lack when asked to.
 * It only appends to option files. */
#pragma once

#include "cli/job/job.h"
#include "cli/query/settings.h"
#include "cli/setup/installation.h"

struct site_options {
	const struct config *config;
	enum settings_choice choice;
	bool outside; /* the source is no node, so its datadir, socket and port are its own */
	char *source;
	struct settings settings;
	struct words lacking; /* the nodes that get a copy */
	bool stops;	      /* a node differs, and nobody has said what to do */
};

/* Returns the choice for the value of --settings: SETTINGS_STOP for NULL, SETTINGS_COPY for "copy", else SETTINGS_KEEP. */
enum settings_choice settings_choice_of(const char *text);
/* Takes a server's options as the site's. The caller has filled in config, choice and outside. */
void site_options_take(struct site_options *site, const char *host, const struct installation *installation);
/* Prints how a node's options differ, and notes that in site->lacking and ->stops. Fails if unreadable, or copy_check() refuses one. */
[[nodiscard]] int site_options_compare(struct site_options *site, const char *node, struct error *err);
/* Adds a step for each compared node that is to get the options that it lacks. */
void site_options_add(struct job *job, struct site_options *site);
void site_options_clear(struct site_options *site);
