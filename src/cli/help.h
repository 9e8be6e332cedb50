/* help.h - the usage, the manual page and the completion, made from the table of commands. */
#ifndef SYSTOLE_CLI_HELP_H
#define SYSTOLE_CLI_HELP_H

#include <stddef.h>
#include <stdio.h>

#include "cli/commands/command.h"

/* what: "" for people, "man" or "completion" at build time. Returns an exit status. */
int help_print(const struct command *commands, size_t command_count, const char *what, FILE *out);

#endif
