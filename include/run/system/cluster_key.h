/* cluster_key.h - the key with which Corosync encrypts, which is the one secret that all nodes share before Systole runs. The agent never
 * reads it: the program channel does. */
#pragma once

#include "base/error.h"

/* Returns the key's file, or NULL if Corosync uses none: a file that is not in use may differ between the nodes. The caller frees. */
char *cluster_key_path(void);
/* Runs channel with these arguments, and returns what it prints, or NULL. secret: the content of the argument "@SECRET@"; may be NULL.
 * The caller wipes and frees. */
char *channel_output(const char *const *arguments, const char *secret, struct error *err);
/* Returns the text of a credentials file with the derived passwords in its empty places. NULL: it has none, or there is no key. The caller
 * wipes and frees. */
char *cluster_key_fill(const char *credentials);
bool cluster_key_has_made(const char *replication_password);
