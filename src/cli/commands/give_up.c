#include "cli/commands/give_up.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "cli/view/refusals.h"
#include "core/binlog/gtid.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "io/clock.h"
#include "io/cluster.h"
#include "io/files.h"
#include "run/node/context.h"
#include "run/node/local.h"
#include "run/node/parameters.h"

enum {
	ANSWER_MS = 10000, /* of Pacemaker's programs */
	ELECT_MS = 120000, /* two monitors of each node, and a promotion */
	LOOK_MS = 1000,
};

/* UNKNOWN also for a node that was removed from the cluster. */
static enum tri runs_nothing(const struct database *database, const char *name)
{
	struct cluster_nodes nodes = {0};
	struct error ignored;
	enum tri clean = TRI_UNKNOWN;
	if (cluster_nodes_query(database->name, &nodes, clock_now_ms() + ANSWER_MS, &ignored) == 0)
		for (size_t i = 0; i < nodes.count; i++)
			if (str_equal(nodes.items[i].name, name))
				clean = tri_of(nodes.items[i].clean);
	cluster_nodes_clear(&nodes);
	cluster_close();
	return clean;
}

/* When this node has stored the record, or its promise after that. */
static void since_print(const struct database *database, const struct record *record)
{
	struct context ctx;
	struct local_state local;
	struct error ignored;
	uint64_t age_ms;
	char text[64] = "";
	if (parameters_open(&ctx, database->parameters, &ignored))
		return;
	if (local_read(&ctx, &local, &ignored) == 0 && local.record.epoch == record->epoch && local.record.version == record->version &&
	    file_age_ms(ctx.local_file, &age_ms)) {
		time_t at = time(NULL) - (time_t)(age_ms / 1000);
		struct tm tm;
		strftime(text, sizeof(text), "%Y-%m-%d %H:%M:%S %Z", localtime_r(&at, &tm));
	}
	context_close(&ctx);
	if (*text)
		printf("%s has run without replicas since %s at the latest (epoch %llu).\n", record->primary, text,
		       (unsigned long long)record->epoch);
	else
		printf("%s has run without replicas (epoch %llu). Another node may know since when: run this there.\n", record->primary,
		       (unsigned long long)record->epoch);
}

static void loss_print(struct database *database, const struct record *record)
{
	const struct node_view *lost = database_node(database, record->primary);
	since_print(database, record);
	printf("Its unreplicated writes would be LOST, although clients saw them committed. The other nodes continue from:\n");
	positions_gather(database);
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		if (node == lost || !node->online)
			continue;
		_cleanup_free_ char *position = node->published.position ? gtid_set_format(node->published.position) : NULL;
		printf("  %s: %s\n", node->name, position && *position ? position : "not known");
	}
	if (lost && lost->online)
		printf("%s is up, and its data directory is empty. If its disk is only not mounted, mount it, and nothing is lost.\n",
		       lost->name);
	else
		printf("If the disk of %s can be recovered, start that node instead, and nothing is lost. If the node returns later, its "
		       "errant transactions are saved there.\n",
		       record->primary);
}

/* The CIB of a node that joins may win over one that was changed a moment before: see cluster_property_set(). */
static int nobody_joins(const struct database *database, struct error *err)
{
	struct cluster_nodes nodes = {0};
	int rc = cluster_nodes_query(database->name, &nodes, clock_now_ms() + ANSWER_MS, err);
	for (size_t i = 0; i < nodes.count && rc == 0; i++)
		if (nodes.items[i].joining)
			rc = error_set(err, OCF_ERR_GENERIC, "%s is joining the cluster: try again in a moment", nodes.items[i].name);
	cluster_nodes_clear(&nodes);
	cluster_close();
	return rc;
}

/* Only in the place of the one that was judged, and only while the lost node, unless it is there without data, is no member: then nobody can
 * have been promoted meanwhile. The CIB manager looks at both and writes in one step. */
static int property_replace(const struct database *database, const struct record *record, struct error *err)
{
	_cleanup_free_ char *before = record_format(&database->record), *after = record_format(record),
			    *name = str_printf("systole-%s", database->name);
	if (strpbrk(after, "'<&"))
		return error_set(err, OCF_ERR_GENERIC, "the name of %s cannot be written into the CIB", record->primary);
	if (!before)
		return cluster_property_set(name, after, clock_now_ms() + ANSWER_MS, err);
	const struct node_view *lost = database_node(database, record->primary);
	_cleanup_free_ char *away = lost && lost->online
					? str_dup("")
					: str_printf(" and not(/cib/status/node_state[@uname='%s' and @join='member'])", record->primary),
			    *xpath = str_printf("//crm_config/cluster_property_set[@id='%s']/nvpair[@name='%s' and @value='%s'%s]", name,
						name, before, away),
			    *pair = str_printf("<nvpair id='%s-value' name='%s' value='%s'/>", name, name, after);
	char *const replace[] = {
	    (char *)"/usr/sbin/cibadmin", (char *)"--replace", (char *)"--xpath", xpath, (char *)"--xml-text", pair, NULL};
	return pacemaker_run(replace, ANSWER_MS, NULL, err);
}

/* The person has taken his time. */
static int give_up_now(const struct database *before, const char *name, const struct record *record, struct record *ret_next)
{
	struct overview overview;
	struct error err = {0};
	const struct database *database = database_gather_again(before, &overview);
	_cleanup_free_ char *refused =
	    database ? why_not_give_up(&overview, database, name, runs_nothing(database, name)) : str_dup("Pacemaker does not answer");
	if (!refused && record_newer(database_record(database), record))
		refused = str_dup("the cluster has changed meanwhile: run the command again");
	*ret_next = record_given_up(record);
	if (!refused && (nobody_joins(database, &err) || property_replace(database, ret_next, &err)))
		refused = str_dup(err.sentence);
	overview_clear(&overview);
	if (refused)
		printf("Nothing has changed: %s\n", refused);
	return refused ? -1 : 0;
}

static int wait_elected(const struct database *before, const struct record *record)
{
	uint64_t end_ms = clock_now_ms() + ELECT_MS;
	_cleanup_free_ char *missed = NULL;
	while (clock_now_ms() < end_ms) {
		struct overview overview;
		const struct database *database = database_gather_again(before, &overview);
		const struct node_view *primary = database ? database_primary(database) : NULL,
				       *late = database ? node_lacking_record(database, record) : NULL;
		if (primary)
			printf("%s is the primary now.\n", primary->name);
		str_set(&missed, late ? late->name : NULL);
		overview_clear(&overview);
		if (primary)
			return 0;
		clock_pause_ms(LOOK_MS);
	}
	if (missed)
		printf("%s has not seen the change yet. An older agent sees it when the resource is restarted there.\n", missed);
	puts("There is no primary yet:\n    systole why");
	return 1;
}

int give_up(const struct overview *overview, struct database *database, const char *name, bool yes)
{
	_cleanup_free_ char *refused = why_not_give_up(overview, database, name, runs_nothing(database, name));
	if (refused) {
		_cleanup_free_ char *why = text_split_command(refused);
		printf("Refused: %s\n", why);
		return 1;
	}
	const struct record record = *database_record(database);
	struct record next;
	loss_print(database, &record);
	if (!prompt_confirm(yes) || give_up_now(database, name, &record, &next))
		return 1;
	puts("Given up. The other nodes elect a primary, even if you interrupt this command ...");
	fflush(stdout);
	return wait_elected(database, &next);
}
