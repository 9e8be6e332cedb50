/* option_arguments.h - what the table of server options adds to a server's command line. Pure. */
#pragma once

#include "core/config/options.h"

/* Returns those arguments, each behind a blank. The caller frees. */
char *option_arguments(const struct dialect *dialect, const struct user_options *options);
