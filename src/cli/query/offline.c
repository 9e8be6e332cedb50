#include "cli/query/offline.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "io/files.h"
#include "run/node/context.h"
#include "run/node/local.h"
#include "run/node/store.h"

static void local_state_print(const struct context *ctx, const char *name)
{
	struct local_state local;
	struct error err = {0};
	if (local_read(ctx, &local, &err))
		printf("%s: %s\n", name, err.sentence);
	else if (local.role == ROLE_PRIMARY)
		printf("%s: this node was the primary, and has not been demoted (epoch %llu).\n", name,
		       (unsigned long long)local.primary_epoch);
	else if (local.record.epoch)
		printf("%s: this node is not the primary. The last primary that it knows of is %s (epoch %llu%s).\n", name, local.record.primary,
		       (unsigned long long)local.record.epoch,
		       local.record.mode == RECORD_ALONE ? ", which has unreplicated writes: no other node may be promoted" : "");
	else
		printf("%s: this node knows of no primary.\n", name);
}

void offline_print(void)
{
	_cleanup_free_ char *names = store_resources(STORE_LASTING);
	char *rest = NULL;
	for (const char *name = strtok_r(names, " ", &rest); name; name = strtok_r(NULL, " ", &rest)) {
		struct context ctx = {0};
		store_open(&ctx, name);
		if (path_exists(ctx.local_file) == PRESENCE_YES)
			local_state_print(&ctx, name);
		store_close(&ctx);
		suspension_print(name);
	}
}

void suspension_print(const char *resource)
{
	struct context ctx = {0};
	store_open(&ctx, resource);
	_cleanup_free_ char *message = store_read(ctx.suspended_file, 256);
	if (!str_empty(message))
		puts(message);
	store_close(&ctx);
}
