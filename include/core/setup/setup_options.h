/* setup_options.h - the server options that setup puts into additional_parameters. Pure. */
#pragma once

#include "core/config/options.h"

#define SETUP_BIND "--bind-address=*"

/* Up to 0.6.0, setup also put an expiry and log_bin_trust_function_creators there, and they are still in those clusters. Returns the one that
 * overrides a line of the option files, or NULL. `all` has the files' options, and then the parameter's. */
const char *setup_option_overriding(const struct user_options *all, const char *additional_parameters);
