/* options_check.h - what the options say of trouble that comes later, when the server runs, or only with a second node. */
#pragma once

#include "base/error.h"
#include "core/config/config.h"
#include "core/config/options.h"

/* What belongs to a parameter, and has another value there: it does not count in the option file, and puts the agent off in
 * additional_parameters. What keeps the other nodes from replicating. A sentence with what to write. */
[[nodiscard]] int options_foresee_parameters(const struct config *config, const struct user_options *options, struct error *err);
/* What is wrong with the address on which a running server listens; NULL: nothing. The caller frees. */
char *address_contradiction(const struct config *config, const char *address);
[[nodiscard]] int options_foresee_network(const struct config *config, const struct user_options *options, struct error *err);
