/* backup.h - a copy of a database in a file, and back. FILE "-": standard output, or input. */
#ifndef SYSTOLE_CLI_BACKUP_H
#define SYSTOLE_CLI_BACKUP_H

#include "cli/view/overview.h"

/* Pure: the node whose copy is taken, the one called `here` if it is as good as any: a replica that is in sync, or the primary where there is none.
 * NULL: nobody has all the data. */
const struct node_view *backup_source(const struct database *database, const char *here);

/* Each returns an exit status. rate: MiB/s, as it was typed; NULL for no limit. */
int backup(const struct database *database, const char *file, const char *rate);
int restore(const struct database *database, const char *file);

#endif
