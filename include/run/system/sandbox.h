/* sandbox.h - which of the system's directories the parameter sandbox keeps from a server. */
#pragma once

#include "core/config/config.h"
#include "core/config/options.h"

struct sandbox {
	const char *read_only[4], *hidden[4]; /* NULL at the end */
};

/* Returns all but those that the server needs: by its parameters and options, for its option files (a list that ends with NULL), or for tables
 * to which its data directory points. */
struct sandbox sandbox_plan(const struct config *config, const struct user_options *options, char *const *option_files);
/* Tells whether a person has set sandbox=true. The mere default never keeps a server from starting. */
bool sandbox_is_demanded(char *const *env);
