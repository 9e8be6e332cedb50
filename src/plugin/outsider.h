/* outsider.h - keeps a replica that is not of the cluster's account from acknowledging commits, on MariaDB and on MySQL.
 *
 * A server counts every replica that offers acknowledgements. But a replica first asks whether its source has semi-sync, by the name of a
 * variable, and replicates without it if there is no such variable. So the plugin spoils that name in the question of an outsider. */
#pragma once

#include "common.h"

/* Of --PLUGIN_replication_account=NAME. Without it, no replica counts as an outsider. */
extern char *replication_account;
/* The plugin's options, with NULL at the end: that one, and those of admission.h. */
extern struct text_option *outsider_options[];

/* Looks at a statement before it is parsed, and changes its text in place if it is that question. */
void outsider_received(struct session *session, unsigned long session_id, char *text, size_t length);

/* Returns the name of the session's account, or NULL. The plugin of each server defines it. */
const char *session_account(struct session *session);
