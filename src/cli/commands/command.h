/* command.h - the commands as one table: main() runs them, and what helps to type them is made from it. */
#ifndef SYSTOLE_CLI_COMMAND_H
#define SYSTOLE_CLI_COMMAND_H

#include <stdio.h>

#include "cli/view/overview.h"

struct request {
	const char *database; /* NULL: all */
	const char *node, *to, *rate; /* node: or a file, as the command has it */
	bool json, yes;
};

struct command {
	const char *name, *arguments, *does;
	int (*run)(const struct request *request, struct overview *overview); /* returns an exit status */
};
extern const struct command commands[];
extern const size_t command_count;

/* what: "" for people, "man" or "completion" at build time. Returns an exit status. */
int help_print(const char *what, FILE *out);

/* history.c */
int history(const struct request *request, struct overview *overview);
/* What the last change of the primary cost, if that was one to this node; NULL: it was not, or that is not known yet. The caller frees. */
char *history_pause(const struct database *database, const char *to);

#endif
