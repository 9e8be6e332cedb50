/* accounts.c - `systole accounts`: makes the accounts of the credentials file as the first promotion has made them. */
#include "cli/commands.h"

#include <stdio.h>

#include "cli/job/local_node.h"
#include "cli/job/wait.h"
#include "cli/view/judge.h"
#include "io/clock.h"
#include "run/observe/observe_server.h"
#include "run/server/accounts.h"
#include "run/tls/peer_session.h"

/* Creates the accounts here, sets grants and passwords (pending new ones first), and tries replication's. Fails unless writable. */
static int accounts_repair(const struct job_step *step)
{
	_cleanup_(server_facts_clear) struct server_facts server = {0};
	struct job *job = step->job;
	struct context *ctx = &job->ctx;
	struct sql *sql = nullptr;
	ctx->answer_ms = WAIT_ANSWER_MS;
	ctx->deadline_ms = clock_now_ms() + WAIT_SOON_MS;
	if (context_connect(ctx, ctx->deadline_ms, &job->err) != SQL_OK)
		return -1;
	if (follower_observe(ctx, &server) != SQL_OK || server.writable != TRI_YES)
		return job_fail(job, "this node is no longer the primary");
	/* Whichever password has let it in, it sets those of `systole passwords` when that is under way. */
	if (context_read_credentials(ctx, &job->err))
		return -1;
	account_swap(&ctx->credentials.administration);
	account_swap(&ctx->credentials.replication);
	if (accounts_grant(ctx, true, &job->err) ||
	    (ctx->credentials.replication.user &&
	     context_connect_peer(ctx, &database_primary(job->database)->published, ctx->deadline_ms, &sql, &job->err) != SQL_OK))
		return -1;
	sql_close(sql);
	return 0;
}

int accounts_command(struct job *job)
{
	const struct credentials *accounts = &job->ctx.credentials;
	if (job_begin(job, JOB_NAMES_HOLDER | JOB_ASKS | JOB_NEEDS_PRIMARY))
		return -1;
	if (!node_is_here(database_primary(job->database)->name))
		return job_fail(job, "run it on the primary, %s", database_primary(job->database)->name);
	if (job_context(job, true) || credentials_certain(accounts, &job->err))
		return -1;
	if (!job->ctx.config.credentials)
		return job_fail(job, "the resource has no parameter credentials");
	printf("The accounts of %s:\n", job->ctx.config.credentials);
	if (accounts->administration.user && !str_equal(accounts->administration.user, "root"))
		printf("  %s@localhost\n", accounts->administration.user);
	if (accounts->replication.user)
		printf("  %s@%%\n", accounts->replication.user);
	if (accounts->site.user)
		printf("  %s@%%\n", accounts->site.user);
	job_leaves(job, "Some accounts may be repaired. " JOB_AGAIN);
	job_add(job, accounts_repair, nullptr, nullptr, "Create missing accounts, set passwords and grants, and revoke nothing");
	return job_run(job) ? -1 : job_say("Done. The replicas notice it within half a minute.");
}
