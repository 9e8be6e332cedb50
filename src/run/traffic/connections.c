#include "run/traffic/connections.h"

#include "base/error.h"
#include "base/parse.h"
#include "base/str.h"
#include "core/dialect/dialect.h"
#include "core/facts/facts.h"
#include "io/files.h"
#include "io/log.h"
#include "io/sql.h"
#include "run/cluster/permanent.h"
#include "run/node/context.h"
#include "run/node/store.h"

enum {
	SPARE = 20,    /* always free: replicas and their agents come within a second or two */
	TIMES_MAX = 3, /* as many as are configured; each costs the server memory */
};

/* Whoever has no server up will not come. */
static bool expects_replicas(const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	bool wait = server->source_on == TRI_YES && server->waiting > 0 && server->clients < server->wait_count;
	for (size_t i = 0; wait && i < facts->peer_count; i++)
		if (facts->peers[i].role == ROLE_REPLICA)
			return true;
	return false;
}

static int connections_set(struct context *ctx, uint64_t most, struct error *err)
{
	_cleanup_free_ char *value = str_printf("%llu", (unsigned long long)most);
	return context_do(ctx, STATEMENT_SET_VARIABLE, err, "name", "max_connections", "value", value, NULL);
}

static uint64_t number_at(const struct sql_rows *rows, const char *column)
{
	uint64_t number = 0;
	const char *text = rows->rows ? sql_value(rows, 0, column) : NULL;
	return text && parse_u64(text, 0, UINT32_MAX, &number) ? number : 0;
}

/* The file: what was configured, what this agent has set. Another value is somebody else's, or of a server that was started since. */
static void connections_tell(struct context *ctx, uint64_t *ret_configured, uint64_t *ret_set)
{
	_cleanup_free_ char *text = NULL;
	struct error ignored;
	if (file_read(ctx->connections_file, 64, &text, &ignored) || !text)
		return;
	const char *at = text;
	if (parse_digits(&at, ret_configured) && *at++ == ' ')
		(void)parse_digits(&at, ret_set);
}

void connections_tend(struct context *ctx, const struct facts *facts)
{
	bool expected = expects_replicas(facts);
	uint64_t configured = 0, set = 0;
	struct sql_rows rows = {0};
	struct error err = {0};
	connections_tell(ctx, &configured, &set);
	if ((!expected && !set) || !ctx->sql || managed_now(ctx) != TRI_YES ||
	    context_query(ctx, ctx->sql, STATEMENT_CONNECTIONS, &rows, &err, NULL) != SQL_OK)
		return;
	uint64_t most = number_at(&rows, "most"), taken = number_at(&rows, "taken");
	sql_rows_clear(&rows);
	if (most != set)
		configured = most;
	if (expected && taken + SPARE > most && most < TIMES_MAX * configured) {
		most = taken + taken / 4 + SPARE;
		_cleanup_free_ char *text = str_printf("%llu %llu", (unsigned long long)configured, (unsigned long long)most);
		if (store_write(ctx, ctx->connections_file, text, &err) == 0 && connections_set(ctx, most, &err) == 0)
			log_info("clients whose commits wait have taken %llu connections: max_connections is %llu until replicas have come",
				 (unsigned long long)taken, (unsigned long long)most);
	} else if (facts->server.waiting == 0 && (most == configured || connections_set(ctx, configured, &err) == 0)) {
		store_remove(ctx->connections_file);
	}
	if (*err.sentence)
		log_warning("max_connections: %s", err.sentence);
}
