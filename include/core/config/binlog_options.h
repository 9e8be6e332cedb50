/* binlog_options.h - where a server keeps its binary logs, and for how long, by its options. Pure. */
#ifndef SYSTOLE_CORE_CONFIG_BINLOG_OPTIONS_H
#define SYSTOLE_CORE_CONFIG_BINLOG_OPTIONS_H

#include "core/config/options.h"

/* The file that lists the binary logs, as the server will call it; the caller frees. */
char *binlog_index(const struct config *config, const struct user_options *options);
/* The same for the relay log. */
char *relay_index(const struct config *config, const struct user_options *options);
/* The same for the file in which MariaDB keeps, from a shutdown on, what they hold: it counts without them, too. */
char *binlog_state(const struct config *config, const struct user_options *options);

/* The value of the dialect's expiry while no member is missing: the user's, or the server's default. NULL: the server never purges by
 * itself then, or what the options say is not understood. The caller frees. */
char *binlog_expiry(const struct dialect *dialect, const struct user_options *options);

#endif
