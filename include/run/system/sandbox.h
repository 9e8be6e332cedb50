/* sandbox.h - which of the system's directories the parameter sandbox keeps from a server. */
#ifndef SYSTOLE_RUN_SYSTEM_SANDBOX_H
#define SYSTOLE_RUN_SYSTEM_SANDBOX_H

#include "core/config/config.h"
#include "core/config/options.h"

struct sandbox {
	const char *read_only[4], *hidden[4]; /* NULL at the end */
};

/* All but those that the server needs by its parameters and options. */
struct sandbox sandbox_plan(const struct config *config, const struct user_options *options);

#endif
