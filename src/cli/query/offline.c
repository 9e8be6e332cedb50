#include "cli/query/offline.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "run/node/context.h"
#include "run/node/local.h"

static void one_print(const char *path)
{
	struct context ctx = {.local_file = str_dup(path)};
	struct local_state local;
	struct error err = {0};
	const char *name = path + strlen(SYSTOLE_STATEDIR "/");
	int length = (int)strcspn(name, "/");
	if (local_read(&ctx, &local, &err))
		printf("%.*s: %s\n", length, name, err.sentence);
	else if (local.role == ROLE_PRIMARY)
		printf("%.*s: this node was the primary, and has not been demoted (epoch %llu).\n", length, name,
		       (unsigned long long)local.primary_epoch);
	else if (local.record.epoch)
		printf("%.*s: this node was a replica. The last primary that it has heard of is %s (epoch %llu%s).\n", length, name,
		       local.record.primary, (unsigned long long)local.record.epoch,
		       local.record.mode == RECORD_ALONE ? ", which took writes alone: only it may be promoted" : "");
	else
		printf("%.*s: this node has not heard of a primary.\n", length, name);
	str_set(&ctx.local_file, NULL);
}

void offline_print(void)
{
	glob_t found = {0};
	if (glob(SYSTOLE_STATEDIR "/*/local", 0, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			one_print(found.gl_pathv[i]);
	globfree(&found);
}
