/* check.h - whether the cluster's configuration, this node, and its ways to the others are as a database needs them. Changes nothing. */
#ifndef SYSTOLE_CLI_COMMANDS_CHECK_H
#define SYSTOLE_CLI_COMMANDS_CHECK_H

#include "cli/commands/command.h"
#include "cli/view/overview.h"
#include "cli/rules/rules.h"

/* In a sentence, and below it the command. */
void finding_show(const struct finding *finding);
int check(const struct request *request, struct overview *overview);

#endif
