#include "cli/commands/accounts.h"

#include <stdio.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/query/gather.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/config/credentials.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/parameters.h"
#include "run/observe/observe_server.h"
#include "run/server/accounts.h"

#define ANSWER_MS 10000

static void plan_print(const struct context *ctx)
{
	const struct credentials *c = &ctx->credentials;
	printf("These are created where missing, and get their grants and the passwords of\n%s. Nothing is revoked.\n",
	       ctx->config.credentials);
	if (c->administration.user && !str_equal(c->administration.user, "root"))
		printf("  %s@localhost\n", c->administration.user);
	if (c->replication.user)
		printf("  %s@%%\n", c->replication.user);
	if (c->site.user)
		printf("  %s@%%\n", c->site.user);
}

static int repair(struct context *ctx, const struct node_view *primary, struct error *err)
{
	struct server_facts server = {0};
	struct sql *sql = NULL;
	ctx->answer_ms = ANSWER_MS;
	ctx->deadline_ms = clock_now_ms() + 6 * ANSWER_MS;
	if (context_connect(ctx, ctx->deadline_ms, err) != SQL_OK)
		return -1;
	/* The answer to the question may have taken long. */
	bool open = follower_observe(ctx, &server) == SQL_OK && server.writable == TRI_YES;
	server_facts_clear(&server);
	if (!open)
		return error_set(err, OCF_ERR_GENERIC, "this node is no longer the primary");
	/* Whichever password has let it in, it sets those of `systole passwords` when that is under way. */
	credentials_clear(&ctx->credentials);
	if (context_read_credentials(ctx, err))
		return -1;
	account_swap(&ctx->credentials.administration);
	account_swap(&ctx->credentials.replication);
	if (accounts_grant(ctx, true, err) ||
	    (ctx->credentials.replication.user && context_connect_peer(ctx, &primary->published, ctx->deadline_ms, &sql, err) != SQL_OK))
		return -1;
	sql_close(sql);
	return 0;
}

static int repair_if_agreed(struct context *ctx, const struct node_view *primary, bool yes, struct error *err)
{
	if (!primary)
		return error_set(err, OCF_ERR_GENERIC, "there is no primary: systole why");
	if (!str_equal(primary->name, ctx->config.instance.node))
		return error_set(err, OCF_ERR_GENERIC, "run it on the primary, %s", primary->name);
	if (!ctx->config.credentials)
		return error_set(err, OCF_ERR_ARGS, "the resource has no parameter credentials");
	if (context_read_credentials(ctx, err) || credentials_certain(&ctx->credentials, err))
		return -1;
	plan_print(ctx);
	return prompt_confirm(yes) ? repair(ctx, primary, err) : -1;
}

int accounts(const struct request *request, struct overview *overview)
{
	const struct database *database = chosen(request, overview);
	struct context ctx;
	struct error err = {0};
	if (!database)
		return 2;
	char **env = environment_make(database);
	int rc = parameters_open(&ctx, env, &err);
	if (rc == 0) {
		rc = repair_if_agreed(&ctx, database_primary(database), request->yes, &err);
		context_close(&ctx);
	}
	environment_clear(env);
	cluster_close();
	if (rc == 0)
		puts("Done. The replicas notice it within half a minute.");
	else if (*err.sentence)
		printf("Not done: %s\n", err.sentence);
	return rc ? 1 : 0;
}
