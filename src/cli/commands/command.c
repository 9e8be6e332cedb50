#include "cli/commands/command.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/str.h"
#include "cli/view/overview.h"

struct database *chosen(const struct request *request, struct overview *overview)
{
	struct database *found = NULL;
	for (size_t i = 0; i < overview->count; i++) {
		struct database *database = &overview->databases[i];
		if (request->database && !str_equal(database->name, request->database) && !str_equal(database->clone, request->database))
			continue;
		if (found) {
			fputs("There are several databases: name one with --database.\n", stderr);
			return NULL;
		}
		found = database;
	}
	if (!found)
		fputs(NO_RESOURCE, stderr);
	return found;
}
