/* command.h - what a command is asked to do, and of which database. */
#ifndef SYSTOLE_CLI_COMMANDS_COMMAND_H
#define SYSTOLE_CLI_COMMANDS_COMMAND_H

#include <stdbool.h>

#include "cli/query/settings.h"
#include "cli/view/overview.h"

struct request {
	const char *database; /* NULL: all */
	const char *node, *to, *rate; /* node: or a file, as the command has it */
	const char *run, *set;
	const char *user;
	enum settings_choice settings;
	const char *until, *before, *around, *history, *from; /* of the archive */
	bool latest, cluster, empty, verify, scheduled, take_over;
	bool finish, back, lost; /* of adopt */
	bool json, yes, whole_node, dry_run, ssh;
};

#define NO_RESOURCE "This cluster has no resource of type ocf:systole:mysql. To make one:\n    systole setup\n"

/* For commands about one database. */
struct database *chosen(const struct request *request, struct overview *overview);

#endif
