#include "cli/adopt/outside.h"

#include "base/parse.h"
#include "cli/job/secret.h"
#include "io/clock.h"
#include "run/node/marks.h"
#include "run/observe/observe_server.h"
#include "run/server/accounts.h"
#include "run/tls/peer_session.h"
#include "run/tls/tls_mode.h"

enum {
	LOOK_MS = 10,
	CLOSE_TRIES = 3, /* each waits a second for locks */
	CONNECT_MS = 30000,
	NO_SUCH_VARIABLE = 1193,
	NO_SUCH_SESSION = 1094,
};
#define FOLLOWER "systole_follower"

int outside_ask(struct context *link, enum statement statement, const char *column, char **value, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	const char *own = link->credentials.administration.user;
	if (!link->sql)
		return error_set(err, OCF_ERR_GENERIC, "it does not answer");
	if (dialect_statement(link->dialect, statement) &&
	    context_query(link, link->sql, statement, &rows, err, "history", "1", "user", own ? own : "", nullptr) != SQL_OK)
		return -1;
	str_set(value, str_empty(sql_value(&rows, 0, column)) ? nullptr : sql_value(&rows, 0, column));
	return 0;
}

char *outside_value(struct context *link, enum statement statement, const char *column)
{
	char *value = nullptr;
	(void)outside_ask(link, statement, column, &value, nullptr);
	return value;
}

int outside_observe(struct context *link, struct server_facts *facts, struct error *err)
{
	server_facts_clear(facts);
	*facts = (struct server_facts){0};
	if (!link->sql)
		return error_set(err, OCF_ERR_GENERIC, "it does not answer");
	error_set(&link->last, OCF_ERR_GENERIC, "its position is not known");
	if (follower_observe(link, facts) == SQL_OK && facts->executed && facts->writable && facts->has_source)
		return 0;
	return error_set(err, OCF_ERR_GENERIC, "%s", link->last.sentence);
}

int outside_wait(struct context *link, const struct gtid_set *wanted, uint64_t patience_ms, uint64_t limit_ms, struct error *err)
{
	_cleanup_(server_facts_clear) struct server_facts now = {0};
	uint64_t began_ms = clock_now_ms(), moved_ms = began_ms, least = UINT64_MAX;
	while (outside_observe(link, &now, err) == 0) {
		if (gtid_set_contains(now.executed, wanted))
			return 0;
		uint64_t left = gtid_set_missing_count(wanted, now.executed), now_ms = clock_now_ms();
		const char *why = now.applier_error ? now.applier_error : now.receiver_error;
		moved_ms = left < least ? now_ms : moved_ms;
		least = left < least ? left : least;
		if (now.applier_error || now_ms > moved_ms + patience_ms || (limit_ms && now_ms > began_ms + limit_ms))
			return error_set(err, OCF_ERR_GENERIC, "it has yet to apply %llu transactions%s%.300s", (unsigned long long)left,
					 why ? ": " : "", why ? why : "");
		clock_pause_ms(now_ms > began_ms + 2000 ? 20 * LOOK_MS : LOOK_MS);
	}
	return -1;
}

/* Kills the clients' sessions on the server: all, or only those that have been busy for a second and so keep it from becoming read-only. */
static int sessions_kill(struct context *link, bool all, struct error *err)
{
	_cleanup_(sql_rows_clear) struct sql_rows rows = {0};
	if (context_query(link, link->sql, STATEMENT_ADOPT_SESSIONS, &rows, err, nullptr) != SQL_OK)
		return -1;
	for (size_t i = 0; i < rows.rows; i++) {
		const char *id = sql_value(&rows, i, "id");
		bool due = all || (sql_number(&rows, i, "busy", 0) && sql_number(&rows, i, "seconds", 0));
		if (due && number_or(id, 0) && context_do(link, STATEMENT_KILL_SESSION, err, "id", id, nullptr) &&
		    sql_errno(link->sql) != NO_SUCH_SESSION)
			return -1;
	}
	return 0;
}

static int writable_check(struct context *link, enum tri wanted, struct error *err)
{
	_cleanup_(server_facts_clear) struct server_facts now = {0};
	if (outside_observe(link, &now, err))
		return -1;
	return now.writable == wanted ? 0 : error_set(err, OCF_ERR_GENERIC, "something has switched read_only back");
}

int outside_close(struct context *link, struct error *err)
{
	for (int tries = 1; context_do(link, STATEMENT_CLOSE_WRITES, err, nullptr); tries++)
		if (tries == CLOSE_TRIES || sessions_kill(link, false, err))
			return -1;
	return sessions_kill(link, true, err) ? -1 : writable_check(link, TRI_NO, err);
}

int outside_open(struct context *link, struct error *err)
{
	return context_do(link, STATEMENT_OPEN_WRITES, err, nullptr) ? -1 : writable_check(link, TRI_YES, err);
}

int outside_mark(struct context *link, const char *name, uint64_t above, bool always, struct error *err)
{
	_cleanup_free_ char *has = outside_value(link, STATEMENT_DATA_EPOCH, "epoch");
	uint64_t own = number_or(has, 0);
	_cleanup_free_ char *epoch = str_printf("%llu", (unsigned long long)(own > above ? own : above) + 1);
	if (own > above && !always)
		return 0;
	if (context_do(link, STATEMENT_AGENT_WRITES, err, nullptr) || (!has && marks_create(link, nullptr, err)))
		return -1;
	return context_do(link, STATEMENT_MARK, err, "epoch", epoch, "node", name, "reason", "outside of the cluster", nullptr);
}

/* Switches semi-sync off on the server, under the plugin's old and new names. Otherwise it would wait for acknowledgements of what it
 * applies, or be taken for a node. */
static int semisync_off(struct context *link, struct error *err)
{
	static const char *const names[] = {"rpl_semi_sync_master_enabled", "rpl_semi_sync_slave_enabled", "rpl_semi_sync_source_enabled",
					    "rpl_semi_sync_replica_enabled"};
	for (size_t i = 0; i < countof(names); i++)
		if (context_do(link, STATEMENT_SET_VARIABLE, err, "name", names[i], "value", "OFF", nullptr) &&
		    sql_errno(link->sql) != NO_SUCH_VARIABLE)
			return -1;
	return 0;
}

int outside_follow(struct context *link, const struct context *source, const char *host, uint64_t port, const struct account *account,
		   struct error *err)
{
	_cleanup_(server_facts_clear) struct server_facts now = {0};
	if (context_do(link, STATEMENT_STOP_CHANNELS, err, nullptr) || semisync_off(link, err) || outside_observe(link, &now, err))
		return -1;
	_cleanup_free_ char *position = gtid_set_position(now.executed), *number = str_printf("%llu", (unsigned long long)port);
	/* A server without a certificate can still be a client of TLS, unless it is a MySQL 5.7 with yaSSL. */
	const struct tls_files tls = {.required = source->is_encrypted && (link->is_encrypted || link->series >= 800)};
	if (!position)
		return error_set(err, OCF_ERR_GENERIC, "its GTIDs are not a valid position to replicate from");
	return (now.has_source == TRI_YES && context_do(link, STATEMENT_FORGET_SOURCE, err, nullptr)) ||
		       (dialect_statement(link->dialect, STATEMENT_SET_POSITION) &&
			context_do(link, STATEMENT_SET_POSITION, err, "set", position, nullptr)) ||
		       context_do(link, STATEMENT_SET_VARIABLE, err, "name", "slave_net_timeout", "value", "6", nullptr) ||
		       context_do(link, STATEMENT_SET_SOURCE, err, "host", host, "port", number, "user", account->user, "password",
				  account->password, TLS_ARGUMENTS(tls), "delay", "0", nullptr) ||
		       (dialect_statement(link->dialect, STATEMENT_ADOPT_ACCOUNT) &&
			context_do(link, STATEMENT_ADOPT_ACCOUNT, err, "user", account->user, "password", account->password, nullptr)) ||
		       context_do(link, STATEMENT_RESUME_REPLICATION, err, nullptr)
		   ? -1
		   : 0;
}

int outside_nodes_admit(struct context *link, struct error *err)
{
	const char *user = link->credentials.replication.user;
	if (account_demand_ask(link, link->sql, user) != DEMAND_NODE)
		return 0;
	bool encrypts = link->config.tls == TLS_ENCRYPT || link->config.tls == TLS_VERIFY;
	bool failed =
	    context_do(link, STATEMENT_NO_BINLOG, err, nullptr) || context_do(link, STATEMENT_AGENT_WRITES, err, nullptr) ||
	    context_do(link, STATEMENT_ACCOUNT_REQUIRE, err, "user", user, "require", encrypts ? "REQUIRE SSL" : "REQUIRE NONE", nullptr);
	context_disconnect(link); /* what follows must be logged */
	return failed ? error_wrap(err, "letting the nodes log in as %s", user) : 0;
}

int outside_attach(struct context *replica, struct context *primary, const char *host, uint64_t port, struct error *err)
{
	_cleanup_(server_facts_clear) struct server_facts source = {0};
	_cleanup_(credentials_clear) struct credentials follower = {.replication = {str_dup(FOLLOWER), secret_make()}};
	struct credentials own = primary->credentials;
	primary->credentials = follower;
	int rc = accounts_make(primary, true, err);
	primary->credentials = own;
	return rc || outside_follow(replica, primary, host, port, &follower.replication, err) || outside_observe(primary, &source, err)
		   ? -1
		   : outside_wait(replica, source.executed, CONNECT_MS, 0, err);
}
