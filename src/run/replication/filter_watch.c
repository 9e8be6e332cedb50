#include "run/replication/filter_watch.h"

#include <unistd.h>

#include "core/config/credentials.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/files.h"
#include "io/proc.h"
#include "io/sql.h"
#include "run/node/local.h"
#include "run/node/store.h"
#include "run/node/workers.h"
#include "run/observe/observe_server.h"
#include "run/observe/position.h"

enum {
	UNMONITORED_MS = 3000,
	ANSWER_MS = 3000,
	AGAIN_MS = 1000,
	DENIED_MS = 30000, /* wrong passwords may lock the account */
};

/* Asks the local server how it replicates. The passwords are in memory only meanwhile. */
static enum sql_outcome replica_ask(struct context *ctx, struct server_facts *ret)
{
	ctx->answer_ms = ANSWER_MS;
	ctx->deadline_ms = clock_now_ms() + 3ull * ANSWER_MS;
	if (context_read_credentials(ctx, &ctx->last))
		return SQL_DENIED;
	enum sql_outcome outcome = context_connect(ctx, clock_now_ms() + ANSWER_MS, &ctx->last);
	if (outcome == SQL_OK)
		outcome = follower_observe(ctx, ret);
	context_disconnect(ctx);
	credentials_clear(&ctx->credentials);
	return outcome;
}

static void filter_look(void *data)
{
	struct context *ctx = data;
	_cleanup_(facts_clear) struct facts facts = {.local_role = ROLE_REPLICA};
	worker_enter(ctx, WORKER_FILTER);
	/* The syncer works on the server's disk. This process may outlive it, and must not keep that disk from being unmounted. */
	if (chdir("/"))
		return;
	enum sql_outcome outcome = replica_ask(ctx, &facts.server);
	facts.filling = tri_of(path_exists(ctx->filling_marker) == PRESENCE_YES);
	facts.gap = note_get(ctx, NOTE_GAP);
	if (outcome == SQL_OK)
		dropped_rows_observe(ctx, &facts);
	clock_pause_ms(outcome == SQL_DENIED ? DENIED_MS : AGAIN_MS);
}

void filter_watch(struct context *ctx, pid_t *child)
{
	struct local_state local;
	bool busy = proc_later_runs(child);
	if (busy || note_age_ms(ctx, NOTE_TELLER) < UNMONITORED_MS || worker_runs(ctx, WORKER_RECOVERY))
		return;
	if (local_read(ctx, &local, NULL) == 0 && local.role == ROLE_REPLICA)
		(void)proc_later_again(child, filter_look, ctx, &ctx->last);
}
