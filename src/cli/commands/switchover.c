#include "cli/commands/switchover.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/history.h"
#include "cli/query/gather.h"
#include "cli/term/fold.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "core/binlog/gtid.h"
#include "core/dialect/dialect.h"
#include "io/clock.h"
#include "io/sql.h"
#include "run/node/context.h"
#include "run/node/parameters.h"

enum {
	MOVE_MS = 180000,  /* what is refused is told long before */
	ANSWER_MS = 10000, /* of Pacemaker's programs */
	LOOK_MS = 500,	   /* between two looks at the cluster */
	WATCH_MS = 10,	   /* and at the servers */
	ACCOUNT_MS =
	    12000, /* the new primary writes it down some four seconds after the first client's write, for which the address moves */
};

static volatile sig_atomic_t interrupted;

static void interrupt(int signal)
{
	(void)signal;
	interrupted = 1;
}

/* The best that may be promoted: the least behind. */
static const struct node_view *target_choose(const struct database *database, const struct node_view *primary)
{
	const struct node_view *best = NULL;
	uint64_t least = UINT64_MAX;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		_cleanup_free_ char *unfit = why_not_promotable(database, node);
		uint64_t behind = gtid_set_missing_count(primary->published.position, node->published.position);
		if (node == primary || unfit || (best && behind >= least))
			continue;
		best = node;
		least = behind;
	}
	return best;
}

/* When clients could no longer write on the old primary, and when they could on the new one. */
struct watch {
	struct context ctx;
	struct sql *from, *to;
	uint64_t closed_ms, opened_ms;
};

static void watch_open(struct watch *watch, const struct database *database, const struct node_view *from, const struct node_view *to)
{
	struct error ignored;
	if (parameters_open(&watch->ctx, database->parameters, &ignored) || context_read_credentials(&watch->ctx, &ignored))
		return;
	watch->ctx.answer_ms = 1000;
	watch->from = server_open(&watch->ctx, from);
	watch->to = server_open(&watch->ctx, to);
}

/* 1, 0, or -1 when it does not say. */
static int read_only(struct watch *watch, struct sql *sql)
{
	struct sql_rows rows = {0};
	struct error ignored;
	if (context_query(&watch->ctx, sql, STATEMENT_OBSERVE, &rows, &ignored, NULL) != SQL_OK)
		return -1;
	int closed = tri_read_only(sql_value(&rows, 0, "read_only")) != TRI_NO;
	sql_rows_clear(&rows);
	return closed;
}

static void watch_look(struct watch *watch)
{
	if (!watch->closed_ms && watch->from && read_only(watch, watch->from) != 0)
		watch->closed_ms = clock_now_ms();
	if (!watch->opened_ms && watch->closed_ms && watch->to && read_only(watch, watch->to) == 0)
		watch->opened_ms = clock_now_ms();
}

static void watch_close(struct watch *watch)
{
	sql_close(watch->from);
	sql_close(watch->to);
	context_close(&watch->ctx);
}

enum outcome {
	OUTCOME_WAITS,
	OUTCOME_MOVED,
	OUTCOME_REFUSED,
	OUTCOME_ELSEWHERE,
};

/* ret_reason: of a refusal, or whoever has the role. */
static enum outcome look(const struct database *before, const char *from, const char *to, char **ret_reason)
{
	struct overview overview = {0};
	struct error ignored;
	enum outcome outcome = OUTCOME_WAITS;
	const struct database *now = overview_gather(before->name, &overview, &ignored) == 0 ? &overview.databases[0] : NULL;
	for (size_t i = 0; now && i < overview.count; i++)
		if (str_equal(overview.databases[i].name, before->name))
			now = &overview.databases[i];
	const struct node_view *primary = now ? database_primary(now) : NULL, *target = now ? database_node(now, to) : NULL;
	if (primary && str_equal(primary->name, to)) {
		outcome = OUTCOME_MOVED;
	} else if (primary && !str_equal(primary->name, from)) {
		outcome = OUTCOME_ELSEWHERE;
		str_set(ret_reason, primary->name);
	} else if (primary && target && !str_empty(target->unfit)) {
		outcome = OUTCOME_REFUSED;
		str_set(ret_reason, target->unfit);
	}
	overview_clear(&overview);
	return outcome;
}

static enum outcome wait_moved(const struct database *database, struct watch *watch, const char *from, const char *to, char **ret_reason)
{
	uint64_t end_ms = clock_now_ms() + MOVE_MS, next_ms = 0;
	while (!interrupted && clock_now_ms() < end_ms) {
		watch_look(watch);
		if (clock_now_ms() >= next_ms || (watch->opened_ms && next_ms)) {
			enum outcome outcome = look(database, from, to, ret_reason);
			if (outcome != OUTCOME_WAITS)
				return outcome;
			next_ms = clock_now_ms() + LOOK_MS;
		}
		clock_pause_ms(WATCH_MS);
	}
	return OUTCOME_WAITS;
}

/* As clients have felt it, which the history has in a moment; where none writes, as the servers were open. */
static void pause_print(const struct database *database, const struct watch *watch, const char *to)
{
	uint64_t end_ms = clock_now_ms() + ACCOUNT_MS;
	_cleanup_free_ char *text = NULL;
	while (!text && !interrupted && clock_now_ms() < end_ms) {
		clock_pause_ms(LOOK_MS);
		text = history_pause(database, to);
	}
	if (!text && watch->closed_ms && watch->opened_ms)
		text = str_printf("No server took writes for %.2f s.", (double)(watch->opened_ms - watch->closed_ms) / 1000);
	_cleanup_free_ char *folded = text ? text_fold(text) : NULL;
	if (folded)
		puts(folded);
}

static int outcome_print(enum outcome outcome, const char *to, const char *reason, uint64_t took_ms)
{
	switch (outcome) {
	case OUTCOME_MOVED:
		printf("%s is the primary now, %.1f s after the request.\n", to, (double)took_ms / 1000);
		fflush(stdout);
		return 0;
	case OUTCOME_REFUSED:
		printf("Refused, and nothing has changed: %s\n", reason);
		return 1;
	case OUTCOME_ELSEWHERE:
		printf("%s is the primary now, and not %s:\n    systole why %s\n", reason, to, to);
		return 1;
	case OUTCOME_WAITS:
		break;
	}
	printf("%s: no switchover to %s. See systole status.\n", interrupted ? "Cancelled" : "Timed out", to);
	return 1;
}

/* A former primary with a failure on record counts as promoted again until Pacemaker has restarted it, and Pacemaker 3 moves nothing then. */
static int move_ask(char *const *argv, struct error *err)
{
	for (uint64_t end_ms = clock_now_ms() + ANSWER_MS; pacemaker_run(argv, ANSWER_MS, NULL, err); clock_pause_ms(500))
		if (interrupted || clock_left_ms(end_ms) == 0)
			return -1;
	return 0;
}

void reload_await(void)
{
	char *const argv[] = {(char *)"/usr/sbin/crm_resource", (char *)"--wait", (char *)"--timeout", (char *)"5s", NULL};
	struct error other_work;
	if (pacemaker_run(argv, ANSWER_MS, NULL, &other_work) == 0)
		return;
	puts("Pacemaker is still busy after 5 s (crm_mon -1 shows with what). Going on.");
	fflush(stdout);
}

int switchover(struct database *database, const char *to)
{
	const struct node_view *primary = database_primary(database);
	const char *clone = database->clone ? database->clone : database->name;
	struct error err = {0};
	if (!primary) {
		printf("%s has no primary to switch over from:\n    systole why\n", database->name);
		return 1;
	}
	positions_gather(database);
	const struct node_view *target = to ? database_node(database, to) : target_choose(database, primary);
	_cleanup_free_ char *unfit = target ? why_not_promotable(database, target)
					    : str_dup(to ? "there is no such node" : "no other node can be promoted: systole why"),
			    *reason = NULL;
	if (!target || unfit) {
		printf("%s%s%s\n", to ? to : "", to ? ": " : "", unfit);
		return 1;
	}
	if (target != primary && primary->published.channels) {
		printf("Refused: a switchover would end the replication of %s from outside of the cluster, by %s.\nStop that replication "
		       "first, and set it up on the new primary afterwards.\n",
		       primary->name, primary->published.channels);
		return 1;
	}
	if (target == primary) {
		printf("%s is the primary already\n", target->name);
		return 0;
	}
	char *const begin[] = {(char *)"/usr/sbin/crm_resource",
			       (char *)"--move",
			       (char *)"--promoted",
			       (char *)"--resource",
			       (char *)clone,
			       (char *)"--node",
			       (char *)target->name,
			       NULL};
	/* Only this tie: without a node it would lift an administrator's bans, too. */
	char *const end[] = {(char *)"/usr/sbin/crm_resource",
			     (char *)"--clear",
			     (char *)"--resource",
			     (char *)clone,
			     (char *)"--node",
			     (char *)target->name,
			     NULL};
	struct watch watch = {0};
	watch_open(&watch, database, primary, target);
	/* None of them may leave the tie behind. */
	signal(SIGINT, interrupt);
	signal(SIGTERM, interrupt);
	if (signal(SIGHUP, interrupt) == SIG_IGN)
		signal(SIGHUP, SIG_IGN); /* nohup */
	signal(SIGPIPE, SIG_IGN);
	printf("%s hands over to %s ...\n", primary->name, target->name);
	fflush(stdout);
	reload_await();
	uint64_t began_ms = clock_now_ms();
	int rc = move_ask(begin, &err);
	enum outcome outcome = rc ? OUTCOME_WAITS : wait_moved(database, &watch, primary->name, target->name, &reason);
	uint64_t took_ms = clock_now_ms() - began_ms;
	if (rc)
		printf("%s\n", err.sentence);
	else
		rc = outcome_print(outcome, target->name, reason, took_ms);
	/* The tie is lifted when clients write again: Pacemaker calculates anew then, and the address would wait for whatever is under way. */
	if (outcome == OUTCOME_MOVED)
		pause_print(database, &watch, target->name);
	/* Whatever came of it: the tie would be there for ever. */
	struct error left = {0};
	if (pacemaker_run(end, ANSWER_MS, NULL, &left))
		printf("A location constraint still pins the primary to %s: %s\n", target->name, left.sentence);
	watch_close(&watch);
	return rc ? 1 : 0;
}
