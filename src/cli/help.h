/* help.h - prints the help, the manual page, the completion and the reference page from the table of commands. */
#pragma once

#include <stdio.h>

#include "cli/table.h"

/* Prints the list of commands if `what` is "", or the file for "man", "completion" or "page". Returns an exit status. */
int help_print(const char *what, FILE *out);
/* Prints the usage, the options and an example of one command. Returns an exit status. */
int help_command(const struct command *command, FILE *out);
