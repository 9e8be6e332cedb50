#include "cli/commands/drill.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/commands/command.h"
#include "cli/commands/history.h"
#include "cli/query/gather.h"
#include "cli/query/probe.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "cli/view/refusals.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/sql.h"
#include "run/action/drill.h"
#include "run/node/context.h"
#include "run/node/parameters.h"

enum {
	STRIKE_MS = 50000, /* see drill_tend() */
	FAILOVER_MS = 300000,
	WHOLE_MS = 1800000, /* a machine that was fenced boots */
	ACCOUNT_MS = 15000, /* until the history has it */
	PROBE_MS = 20,
	LOOK_MS = 1000,
	ANSWER_MS = 2000,
};

static volatile sig_atomic_t interrupted;

static void interrupt(int signal)
{
	(void)signal;
	interrupted = 1;
}

static void tell(const char *text)
{
	_cleanup_free_ char *folded = text_fold(text);
	puts(folded);
	fflush(stdout);
}

/* By a new look. ret_primary: may be NULL. The caller frees both. */
static char *unwell(const struct database *before, char **ret_primary)
{
	_cleanup_(overview_clear) struct overview overview = {0};
	struct database *database = database_gather_again(before, &overview);
	if (!database)
		return str_dup("Pacemaker does not answer on this node");
	positions_gather(database);
	if (ret_primary && database_primary(database))
		str_set(ret_primary, database_primary(database)->name);
	return why_not_drill(&overview, database);
}

/* A server is asked what it is: the probe speaks its dialect. */
static int probe_aim(struct probe *probe, const struct node_view *primary, struct error *err)
{
	struct cluster_clone clone;
	probe->ctx->answer_ms = ANSWER_MS;
	if (context_read_credentials(probe->ctx, err) || cluster_clone(probe->database->name, &clone, clock_now_ms() + ANSWER_MS, err))
		return -1;
	probe->address = str_empty(clone.led) ? NULL : str_ndup(clone.led, strcspn(clone.led, " "));
	free(clone.led);
	free(clone.loose);
	free(clone.first);
	sql_close(server_open(probe->ctx, primary));
	return probe->ctx->dialect ? 0 : error_set(err, OCF_ERR_GENERIC, "the server of %s does not answer", primary->name);
}

static int plan_agree(struct probe *probe, const struct request *request, const struct node_view *primary, struct error *err)
{
	if (request->whole_node && str_equal(primary->name, probe->ctx->config.instance.node))
		return error_set(err, OCF_ERR_GENERIC, "Refused: %s is the node that the drill would crash. Run this on another node.",
				 primary->name);
	if (probe_aim(probe, primary, err))
		return -1;
	const char *more = !request->whole_node ? ""
			   : primary->fencing == FENCING_OFF
			       ? ", and takes that node out of the cluster for some seconds, with all that it runs"
			       : ", and takes that node out of the cluster, so that it is fenced: it REBOOTS";
	_cleanup_free_ char *plan =
	    str_printf("This kills the server of the primary %s%s. Clients lose their connections, and cannot write "
		       "until another node has taken over. A probe writes to the table systole.drill through %s.",
		       primary->name, more, probe->address ? probe->address : "the nodes' own addresses");
	tell(plan);
	if (!prompt_confirm(request->yes))
		return -1;
	/* The answer may have taken long. */
	_cleanup_free_ char *why = unwell(probe->database, NULL);
	return why ? error_set(err, OCF_ERR_GENERIC, "Refused: %s", why) : 0;
}

static int failover_await(struct probe *probe, const struct node_view *primary, struct error *err)
{
	uint64_t strike_ms = clock_now_ms() + STRIKE_MS;
	for (; !interrupted; clock_pause_ms(probe->count ? PROBE_MS : LOOK_MS / 4)) {
		bool written = probe_write(probe);
		if (written && probe->epoch > primary->published.epoch)
			return 0;
		if (!probe->count && !clock_left_ms(strike_ms))
			return error_set(err, OCF_ERR_GENERIC,
					 "Nothing was killed, because the probe cannot write: %.300s. See \"A drill\" in the guide.",
					 probe->err.sentence);
		if (written && !clock_left_ms(strike_ms))
			return error_set(err, OCF_ERR_GENERIC, "Nothing was killed: see %s on %s.", probe->ctx->worker_log, primary->name);
		if (probe->count && clock_now_ms() > probe->last_ms + FAILOVER_MS)
			return error_set(err, OCF_ERR_GENERIC, "No node has taken over in %d minutes: systole why", FAILOVER_MS / 60000);
	}
	return error_set(err, OCF_ERR_GENERIC, "Interrupted. Nothing more is killed, and the cluster recovers by itself: systole status");
}

static void phases_print(struct probe *probe)
{
	_cleanup_free_ char *text = NULL, *primary = NULL;
	for (uint64_t end_ms = clock_now_ms() + ACCOUNT_MS; !text && !interrupted && clock_left_ms(end_ms); clock_pause_ms(LOOK_MS)) {
		free(unwell(probe->database, &primary));
		text = primary ? history_pause(probe->database, primary) : NULL;
	}
	_cleanup_free_ char *said = text ? str_printf("As the new primary %s saw it: %s", primary, text) : NULL;
	tell(said ? said : "The phases are not known yet: systole history");
}

static int whole_await(const struct database *database, const char *old, struct error *err)
{
	printf("Waiting until %s is back and in sync ...\n", old);
	fflush(stdout);
	for (uint64_t end_ms = clock_now_ms() + WHOLE_MS;; clock_pause_ms(LOOK_MS)) {
		_cleanup_free_ char *why = unwell(database, NULL);
		if (!why)
			return 0;
		if (interrupted || !clock_left_ms(end_ms))
			return error_set(err, OCF_ERR_GENERIC, "The cluster has not fully recovered yet: %s", why);
	}
}

static int drill_run(struct probe *probe, const struct node_view *primary, bool node, struct error *err)
{
	struct error ignored;
	size_t lost;
	signal(SIGINT, interrupt);
	signal(SIGTERM, interrupt);
	probe->drill = str_printf("%llu", (unsigned long long)clock_wall_s());
	tell("The primary's monitor begins the drill within half a minute ...");
	int rc = drill_ask(probe->ctx, probe->drill, primary->published.epoch, node, err) || failover_await(probe, primary, err);
	(void)drill_ask(probe->ctx, NULL, 0, false, &ignored);
	if (rc || probe_verify(probe, &lost, err))
		return -1;
	printf("Writes paused for %.2f s.\n", (double)probe->pause_ms / 1000);
	phases_print(probe);
	if (lost)
		return error_set(err, OCF_ERR_GENERIC, "LOST: the new primary lacks %zu of %zu acknowledged probes: systole check", lost,
				 probe->count);
	printf("All %zu acknowledged probes are on the new primary.\n", probe->count);
	return whole_await(probe->database, primary->name, err);
}

static int drill_here(const struct request *request, const struct database *database, struct error *err)
{
	const struct node_view *primary = database_primary(database);
	struct context ctx;
	char **env = environment_make(database);
	int rc = parameters_open(&ctx, env, err);
	if (rc == 0) {
		struct probe probe = {.ctx = &ctx, .database = database};
		rc = plan_agree(&probe, request, primary, err) || drill_run(&probe, primary, request->whole_node, err) ? -1 : 0;
		probe_clear(&probe);
		context_close(&ctx);
	}
	environment_clear(env);
	cluster_close();
	return rc;
}

int drill_command(const struct request *request, struct overview *overview)
{
	struct database *database = chosen(request, overview);
	struct error err = {0};
	if (request->node)
		fputs("systole drill takes no name: it always crashes the primary.\n", stderr);
	if (!database || request->node)
		return 2;
	positions_gather(database);
	_cleanup_free_ char *why = why_not_drill(overview, database);
	for (size_t i = 0; request->whole_node && !why && i < overview->count; i++)
		why = why_not_drill(overview, &overview->databases[i]);
	int rc = why ? error_set(&err, OCF_ERR_GENERIC, "Refused: %s", why) : drill_here(request, database, &err);
	_cleanup_free_ char *failure = text_split_command(err.sentence);
	if (rc == 0 || *err.sentence)
		tell(rc ? failure : "Done: the cluster has fully recovered.");
	return rc ? 1 : 0;
}
