/* binlog_options.h - how long a server keeps its binary logs, by its options. Pure. */
#ifndef SYSTOLE_CORE_CONFIG_BINLOG_OPTIONS_H
#define SYSTOLE_CORE_CONFIG_BINLOG_OPTIONS_H

#include "core/config/options.h"

/* The value of the dialect's expiry while no member is missing: the user's, or the server's default. NULL: the server never purges by
 * itself then, or what the options say is not understood. The caller frees. */
char *binlog_expiry(const struct dialect *dialect, const struct user_options *options);

#endif
