/* backup_source_choose.h - whose data a backup takes. Pure. */
#ifndef SYSTOLE_CLI_VIEW_BACKUP_SOURCE_H
#define SYSTOLE_CLI_VIEW_BACKUP_SOURCE_H

#include "cli/view/overview.h"

/* Pure: the node whose copy is taken, the one called `here` if it is as good as any: a replica that is in sync, or the primary where there is none.
 * NULL: nobody has all the data. */
const struct node_view *backup_source_choose(const struct database *database, const char *here);

#endif
