/* restart.h - all servers, one at a time. What it leaves when it is interrupted is in the CIB: a constraint that keeps one replica down, and
 * parameters of single nodes. */
#ifndef SYSTOLE_CLI_UPKEEP_RESTART_H
#define SYSTOLE_CLI_UPKEEP_RESTART_H

#include "cli/commands/command.h"
#include "cli/upkeep/job.h"
#include "cli/view/overview.h"

int restart_command(const struct request *request, struct overview *overview);

/* For other jobs. Whether it could begin now, and the same without a question; set: parameters as --set takes them, or NULL. */
int restart_possible(struct job *job);
int restart_servers(struct job *job, const char *set);
/* A switchover, if that node is the primary. */
int role_hand_over(struct job *job, const char *node);

#endif
