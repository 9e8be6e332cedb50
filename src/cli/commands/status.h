/* status.h - the commands that only show: status, why, may-stop, metrics. Each returns an exit status. */
#ifndef SYSTOLE_CLI_COMMANDS_STATUS_H
#define SYSTOLE_CLI_COMMANDS_STATUS_H

#include "cli/job/request.h"
#include "cli/view/overview.h"

int status_command(const struct request *request, struct overview *overview);
int why_command(const struct request *request, struct overview *overview);
int may_stop_command(const struct request *request, struct overview *overview);
int metrics_command(const struct request *request);

#endif
