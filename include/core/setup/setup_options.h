/* setup_options.h - the server options that a new cluster gets because Systole switches the binary log on. Pure. */
#ifndef SYSTOLE_CORE_SETUP_SETUP_OPTIONS_H
#define SYSTOLE_CORE_SETUP_SETUP_OPTIONS_H

#include <stdbool.h>

#include "core/config/options.h"
#include "core/dialect/dialect.h"

#define SETUP_BIND "--bind-address=*"
#define SETUP_TRUST "--log-bin-trust-function-creators=ON"
#define SETUP_EXPIRY_DAYS "10"					   /* as in Debian's option file */
#define SETUP_EXPIRY "--loose-expire-logs-days=" SETUP_EXPIRY_DAYS /* MySQL 8.4 no longer knows it */

/* Returns the options to add to those that the servers have, each behind a blank, or NULL. It overrides none, permits nothing that the server
 * has refused so far, and lets no existing binary log expire. The caller frees. */
char *setup_options(const struct dialect *dialect, const char *options, bool has_data);
/* Returns additional_parameters with or without SETUP_TRUST, or NULL if they are so already. The caller frees. */
char *setup_trust_set(const char *additional_parameters, bool wanted);
/* Returns setup's option in additional_parameters that overrides a line of the option files, or NULL. `all` has the files' options, and
 * then the parameter's. */
const char *setup_option_overriding(const struct user_options *all, const char *additional_parameters);

#endif
