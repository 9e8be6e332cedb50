#include "cli/query/waiter.h"

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>

#include "io/clock.h"
#include "run/tls/peer_session.h"

#define CONNECT_MS 2000

static struct sql *connection;
static _Atomic uint64_t ended_ms;

static void *answer_await(void *statement)
{
	_cleanup_free_ char *text = statement;
	sigset_t signals;
	sigfillset(&signals);
	pthread_sigmask(SIG_BLOCK, &signals, nullptr);
	while (sql_run(connection, text, UINT64_MAX, &(struct error){0}) == SQL_OK)
		continue;
	ended_ms = clock_now_ms();
	return nullptr;
}

bool waiter_start(struct context *ctx, const struct peer_facts *server)
{
	pthread_t thread;
	return context_connect_peer(ctx, server, clock_now_ms() + CONNECT_MS, &connection, &ctx->last) == SQL_OK &&
	       pthread_create(&thread, nullptr, answer_await, str_dup(dialect_statement(ctx->dialect, STATEMENT_DRILL_WAIT))) == 0 &&
	       pthread_detach(thread) == 0;
}

uint64_t waiter_ended_ms(void)
{
	return ended_ms;
}
