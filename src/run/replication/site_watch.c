#include "run/replication/site_watch.h"

#include <stdlib.h>

#include "core/facts/reason.h"
#include "core/facts/topology.h"
#include "core/replica/decide_site.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/log.h"
#include "run/cluster/peers.h"
#include "run/node/local.h"
#include "run/node/store.h"

enum {
	EVERY_MS = 3000,
	FAILOVER_MS = 15000, /* a promotion this soon after the last primary is an ordinary failover */
	YIELDED_MS = 10000,  /* before the ticket is revoked once more */
	ASK_MS = 5000,
	REVOKE_MS = 10000,
};

static bool is_younger(const char *file, uint64_t limit_ms)
{
	uint64_t age_ms;
	return file_age_ms(file, &age_ms) && age_ms < limit_ms;
}

static bool has_other_site(const struct context *ctx)
{
	return ctx->config.instance.clustered && ctx->config.other_site.host && !ctx->config.old_primary.host;
}

static void ticket_revoke(struct context *ctx, const struct facts *facts)
{
	const char *const argv[] = {
	    "/usr/bin/env", "systole", "site", "--revoke", "--yes", "--database", ctx->config.instance.resource, NULL};
	_cleanup_free_ char *output = NULL;
	struct error err = {0};
	int status = 0;
	int rc = proc_help(&(struct proc_helper){.argv = (char *const *)argv, .input = -1}, clock_now_ms() + REVOKE_MS, &status, &output,
			   NULL, &err);
	if (output)
		str_plain(output, ' ');
	if (rc || status || !str_empty(output))
		log_warning("the other site, %s, has taken over in epoch %llu, so this site must have no primary: %s", facts->site.address,
			    (unsigned long long)facts->site.data_epoch, rc ? err.sentence : output);
	if (rc == 0 && status == 0)
		(void)store_write(ctx, ctx->site_yielded_file, "", NULL);
}

void site_yield(struct context *ctx, const struct facts *facts)
{
	if (site_has_taken_over(facts) && !is_younger(ctx->site_yielded_file, YIELDED_MS))
		ticket_revoke(ctx, facts);
}

/* Asks this node's server and the other site, and has the ticket revoked if that site has taken over. Returns whether it has. */
static bool site_compare(struct context *ctx)
{
	_cleanup_(facts_clear) struct facts facts = {0};
	struct peer_facts own = {0};
	struct local_state local;
	struct error ignored;
	if (local_read(ctx, &local, &ignored) || context_connect(ctx, clock_now_ms() + ctx->answer_ms, &ignored) != SQL_OK ||
	    site_ask(ctx, ctx->sql, &own, &ignored))
		return false;
	facts = (struct facts){
	    .promised = local.promised,
	    .record = local.record,
	    .server = {.identity = own.data_identity, .data_epoch = own.data_epoch, .data_epoch_known = TRI_YES},
	    .site = {.name = str_dup(SITE_NAME), .address = str_dup(ctx->config.other_site.host), .port = ctx->config.other_site.port}};
	primary_observe(ctx, 0, &facts);
	if (!site_has_taken_over(&facts))
		return false;
	ticket_revoke(ctx, &facts);
	return true;
}

static int watch_main(void *data)
{
	struct context *ctx = data;
	log_open(ctx->config.instance.resource, "site", NULL, NULL);
	ctx->deadline_ms = clock_now_ms() + ASK_MS;
	(void)site_compare(ctx);
	return 0;
}

void site_watch_tend(struct context *ctx, const struct facts *facts)
{
	struct error err;
	bool primary = facts->local_role == ROLE_PRIMARY && facts->server.writable == TRI_YES,
	     follows = facts_receives(facts) && !facts_on_site(facts) && (facts->peers_known != TRI_YES || facts_primary(facts));
	if (!has_other_site(ctx) || !(primary || follows) || is_younger(ctx->site_watched_file, EVERY_MS))
		return;
	(void)store_write(ctx, ctx->site_watched_file, "", NULL);
	if (!primary || detached_runs(ctx->site_marker))
		return;
	context_disconnect(ctx); /* a connection is not shared with a child */
	cluster_close();
	if (proc_detach(ctx->site_marker, ctx->worker_log, watch_main, ctx, &err))
		log_warning("the other site cannot be asked whether it has taken over: %s", err.sentence);
}

int site_promotion_check(struct context *ctx, struct error *err)
{
	if (!has_other_site(ctx) || is_younger(ctx->site_watched_file, FAILOVER_MS) || !site_compare(ctx))
		return 0;
	return error_because(err, REASON_SUPERSEDED, OCF_ERR_GENERIC, "the other site, %.64s, has taken over: systole site --rejoin",
			     ctx->config.other_site.host);
}
