/* explain.h - a decision that was made, or would be made now, in words. */
#ifndef SYSTOLE_CLI_COMMANDS_EXPLAIN_H
#define SYSTOLE_CLI_COMMANDS_EXPLAIN_H

#include "cli/job/request.h"

int explain_command(const struct request *request);

#endif
