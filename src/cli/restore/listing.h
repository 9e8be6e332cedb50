/* listing.h - `systole backups`: what is in the archive, and which times can be restored from it. */
#ifndef SYSTOLE_CLI_RESTORE_LISTING_H
#define SYSTOLE_CLI_RESTORE_LISTING_H

#include "cli/job/request.h"
#include "cli/view/overview.h"

int backups_command(const struct request *request, struct overview *overview);

#endif
