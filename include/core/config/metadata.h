/* metadata.h - an agent's description of itself: OCF 1.1 metadata and the manual page, made from its tables when it is built. */
#pragma once

#include <stddef.h>

#include "core/config/config.h"
#include "core/config/param.h"

struct action_row {
	const char *name;
	const char *role; /* "Promoted", "Unpromoted" or NULL */
	const char *timeout;
	const char *interval; /* NULL: not recurring */
	const char *meaning;
};

struct agent_about {
	const char *name, *shortdesc, *longdesc;
	const struct param *params;
	const size_t *param_count;
	const struct action_row *actions; /* those of one name follow each other */
	size_t action_count;
	const char *commands;	      /* plain lines that begin the manual page's section EXAMPLE; NULL: `example` begins it */
	const char *commands_as_text; /* the same without line breaks, which ends the description in the XML; NULL: none */
	const char *example;	      /* roff: the end of the manual page */
};
extern const struct agent_about about_mysql, about_address;

/* Each returns text that the caller frees. */
char *metadata_xml(const struct agent_about *about);
char *metadata_man(const struct agent_about *about);
char *metadata_table(const struct agent_about *about); /* of the parameters, in Markdown */

/* The XML of the agent that is run, as it was generated for this build. */
extern const char metadata_text[];
