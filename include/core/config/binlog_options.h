/* binlog_options.h - the format of a server's binary logs, how long it keeps them, and what makes up for having them. Pure. */
#pragma once

#include "core/config/options.h"

/* Returns the binlog_format that replaces the user's or the server's default, or NULL if that stands. */
const char *binlog_format_given(const struct config *config, const struct user_options *options);
/* Tells whether the agent switches log_bin_trust_function_creators on. It does where the options are silent, and a plain server would have no
 * binary log, and so would let accounts create triggers and functions. */
bool binlog_trusts_creators(const struct dialect *dialect, const struct user_options *options);
/* Tells whether the agent chooses the expiry. It does where nothing would ever purge a binary log that only the agent has switched on. Whoever
 * has log_bin in the options may have older logs, and keep them on purpose. */
bool binlog_expiry_is_ours(const struct dialect *dialect, const struct user_options *options);
/* The value of the dialect's expiry while no member is missing: the user's, or a default. NULL: the server never purges by
 * itself then, or what the options say is not understood. The caller frees. */
char *binlog_expiry(const struct dialect *dialect, const struct user_options *options);
