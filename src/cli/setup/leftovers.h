/* leftovers.h - finds and saves the data and the state that a machine has from earlier use, so that it joins a cluster as an empty node.
 * It deletes nothing. */
#ifndef SYSTOLE_CLI_SETUP_LEFTOVERS_H
#define SYSTOLE_CLI_SETUP_LEFTOVERS_H

#include "base/error.h"
#include "core/config/config.h"

/* Sets *ret_plan to sentences on what would be saved on that machine, or to NULL if it has nothing. The caller frees. */
int leftovers_find(const char *host, const struct config *config, char **ret_plan, struct error *err);
/* Runs leftovers_save_here() on that machine, whose server must be down. */
int leftovers_save(const char *host, const struct config *config, struct error *err);
/* Moves this machine's data and state aside, for `systole setup --save-data`. Refuses on a node of a cluster. */
int leftovers_save_here(const char *resource, const char *datadir, struct error *err);

#endif
