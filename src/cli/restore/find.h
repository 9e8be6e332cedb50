/* find.h - `systole find`: the moment to restore to, among the transactions of the archive. */
#ifndef SYSTOLE_CLI_RESTORE_FIND_H
#define SYSTOLE_CLI_RESTORE_FIND_H

#include "cli/job/request.h"
#include "cli/view/overview.h"

int find_command(const struct request *request, struct overview *overview);

#endif
