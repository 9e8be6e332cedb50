#include "run/cluster/lost.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"
#include "core/facts/forced.h"
#include "core/facts/members.h"
#include "core/facts/reason.h"
#include "core/setup/nodelist.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "io/knock.h"
#include "io/log.h"
#include "io/proc.h"
#include "run/node/local.h"
#include "run/node/store.h"
#include "run/system/corosync.h"

enum {
	KNOCK_MS = 300, /* short, because a start waits that long for each node that is off */
	BOOT_KNOCK_MS = 1500,
	ANSWER_MS = 3000,
	EVERY_MS = 15000,
};

static char *lost_path(const struct context *ctx)
{
	return str_printf("%s/lost", ctx->state_dir);
}

static int lost_refuse(const char *survivor, struct error *err)
{
	error_because(err, REASON_FOREIGN_STATE, OCF_ERR_PERM, "this node was declared lost, and %.64s has gone on without it", survivor);
	return error_remedy(err, "See \"A lost node returns\" in the guide");
}

int lost_check(const struct context *ctx, struct error *err)
{
	_cleanup_free_ char *path = lost_path(ctx), *survivor = store_read(path, 256);
	return survivor ? lost_refuse(survivor, err) : 0;
}

/* Tells whether the server at this address has the row of a forced quorum that this node has missed. */
static bool server_went_on(struct context *ctx, const struct local_state *local, const char *address, uint64_t knock_ms)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	_cleanup_free_ char *port = str_printf("%llu", (unsigned long long)ctx->config.port);
	const struct peer_facts peer = {.address = (char *)address, .port = ctx->config.port};
	uint64_t known = local->promised > local->record.epoch ? local->promised : local->record.epoch;
	struct error ignored;
	struct sql *sql = NULL;
	if (knock(address, port, clock_now_ms() + knock_ms, &ignored) == 0 && context_read_credentials(ctx, &ignored) == 0 &&
	    (ctx->dialect || context_find_dialect(ctx, &ignored) == 0) &&
	    context_connect_peer(ctx, &peer, clock_now_ms() + ANSWER_MS, &sql, &ignored) == SQL_OK)
		(void)context_query(ctx, sql, STATEMENT_MARKS, &rows, &ignored, NULL);
	sql_close(sql);
	for (size_t i = 0; i < rows.rows; i++)
		if (forced_without(local->identity.cluster, known, number_or(sql_value(&rows, i, "epoch"), 0),
				   sql_value(&rows, i, "reason")))
			return true;
	return false;
}

static bool is_member(const struct cluster_nodes *nodes, const char *name)
{
	for (size_t i = 0; i < nodes->count; i++)
		if (nodes->items[i].member && str_equal(nodes->items[i].name, name))
			return true;
	return false;
}

/* Returns the node's name if that resolves, because certificates are made for it, else its first address. The caller frees. */
static char *node_address(const char *corosync, const char *name, uint64_t limit_ms)
{
	_cleanup_strbuf_ struct strbuf resolved = {0};
	_cleanup_free_ char *addresses = nodelist_addresses(corosync, name);
	host_addresses_add(&resolved, name, clock_now_ms() + limit_ms);
	return resolved.length ? str_dup(name) : str_ndup(addresses, strcspn(addresses, " "));
}

int lost_ask(struct context *ctx, bool pacemaker_runs, struct error *err)
{
	_cleanup_(cluster_nodes_clear) struct cluster_nodes nodes = {0};
	_cleanup_free_ char *corosync = store_read(COROSYNC_CONF, COROSYNC_CONF_MAX), *names = nodelist_names(corosync),
			    *path = lost_path(ctx);
	uint64_t knock_ms = pacemaker_runs ? KNOCK_MS : BOOT_KNOCK_MS;
	struct local_state local;
	struct error ignored;
	char *rest = NULL;
	if (lost_check(ctx, err))
		return -1;
	if (local_read(ctx, &local, &ignored) || !local.identity.cluster ||
	    (pacemaker_runs && cluster_nodes_query(NULL, &nodes, clock_now_ms() + ANSWER_MS, &ignored)))
		return 0;
	for (const char *name = strtok_r(names, " ", &rest); name; name = strtok_r(NULL, " ", &rest)) {
		_cleanup_free_ char *address = is_member(&nodes, name) ? NULL : node_address(corosync, name, knock_ms);
		if (!address || !server_went_on(ctx, &local, address, knock_ms))
			continue;
		if (store_write_durably(ctx, path, name, &ignored))
			log_warning("%s", ignored.sentence);
		return lost_refuse(name, err);
	}
	return 0;
}

static void ask_detached(void *data)
{
	struct context *ctx = data;
	ctx->sql = NULL; /* the monitor's */
	ctx->deadline_ms = clock_now_ms() + EVERY_MS;
	(void)lost_ask(ctx, true, &ctx->last);
	cluster_close();
}

int lost_tend(struct context *ctx, const struct facts *facts, struct error *err)
{
	uint64_t age_ms = UINT64_MAX;
	uint64_t replicas = facts->server.ours > facts->server.clients ? facts->server.ours : facts->server.clients;
	if (!ctx->config.instance.clustered || facts->local_role != ROLE_PRIMARY ||
	    replicas + 1 + witness_count(facts) >= facts->record.voters)
		return 0;
	_cleanup_free_ char *asked = str_printf("%s/lost-asked", ctx->run_dir);
	(void)file_age_ms(asked, &age_ms);
	/* The first monitor only notes the time, because it follows a failover, and clients need the processor. */
	if (age_ms >= EVERY_MS && store_write(ctx, asked, "", NULL) == 0 && age_ms < 4 * EVERY_MS) {
		cluster_close();
		(void)proc_later(ask_detached, ctx, err);
	}
	return lost_check(ctx, err);
}
