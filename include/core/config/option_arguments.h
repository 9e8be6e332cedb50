/* option_arguments.h - what the table of server options adds to a server's command line. Pure. */
#ifndef SYSTOLE_CORE_CONFIG_OPTION_ARGUMENTS_H
#define SYSTOLE_CORE_CONFIG_OPTION_ARGUMENTS_H

#include "core/config/options.h"

/* Returns those arguments, each behind a blank. The caller frees. */
char *option_arguments(const struct dialect *dialect, const struct user_options *options);

#endif
