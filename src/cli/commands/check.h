/* check.h - whether the cluster's configuration, this node, and its ways to the others are as a database needs them. Changes nothing. */
#ifndef SYSTOLE_CLI_COMMANDS_CHECK_H
#define SYSTOLE_CLI_COMMANDS_CHECK_H

#include "cli/job/request.h"
#include "cli/view/finding.h"

/* Prints a finding as a sentence, with the command that fixes it below. */
void finding_show(const struct finding *finding);
int check_command(const struct request *request);

#endif
