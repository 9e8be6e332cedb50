#include "cli/commands/rebuild.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "cli/query/gather.h"
#include "cli/term/fold.h"
#include "cli/term/prompt.h"
#include "cli/view/judge.h"
#include "cli/view/notes.h"
#include "cli/view/overview.h"
#include "cli/view/refusals.h"
#include "core/binlog/gtid.h"
#include "core/config/options.h"
#include "core/facts/facts.h"
#include "io/clock.h"
#include "io/cluster.h"

enum {
	ANSWER_MS = 10000, /* of Pacemaker's programs */
	IDLE_MS = 60000,   /* between two attempts it waits for half a minute at most */
	LOOK_MS = 1000,
};

static void own_print(const struct database *database, const struct node_view *node)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_free_ char *own = node->published.position && primary->published.position
				       ? gtid_set_missing(node->published.position, primary->published.position)
				       : NULL;
	if (!own)
		printf("Whether %s has errant transactions, which the primary %s lacks, is not known now.\n", node->name, primary->name);
	else if (!*own)
		printf("%s has no errant transactions: it has nothing which the primary %s lacks.\n", node->name, primary->name);
	else
		printf("%s has errant transactions %s, which the primary %s lacks.\n", node->name, own, primary->name);
	struct notes notes = notes_collect(database, node);
	if (notes.count && str_empty(own))
		printf("The node reports: %s\n", notes.items[0].text);
	notes_clear(&notes);
	_cleanup_free_ char *plan = str_printf("The node's data is replaced by a copy. Its errant transactions are first saved there, "
					       "as binary logs in /var/lib/systole/%s/set-aside-TIME.",
					       database->name);
	line_print(plan);
}

/* Prints the plan for a node whose data is not the cluster's. */
static void foreign_print(const struct database *database, const struct node_view *node)
{
	_cleanup_free_ char *plan =
	    str_printf("%s has data that is not this cluster's. That data is moved to " OWN_DAMAGED "/TIME in its data directory, "
		       "where it stays until you remove it. The node then gets a copy of %s.",
		       node->name, database->name);
	line_print(plan);
}

static bool was_asked(const char *attribute, const char *name)
{
	struct attr_values values = {0};
	struct error ignored;
	bool asked = cluster_attr_query(attribute, &values, clock_now_ms() + ANSWER_MS, &ignored) == 0 && attr_values_get(&values, name);
	attr_values_clear(&values);
	cluster_close();
	return asked;
}

static int ask(const char *attribute, const char *name, bool wanted, struct error *err)
{
	char *const set[] = {(char *)"/usr/sbin/crm_attribute",
			     (char *)"--node",
			     (char *)name,
			     (char *)"--lifetime",
			     (char *)"reboot",
			     (char *)"--name",
			     (char *)attribute,
			     (char *)(wanted ? "--update" : "--delete"),
			     (char *)(wanted ? "yes" : NULL),
			     NULL};
	return pacemaker_run(set, ANSWER_MS, NULL, err);
}

static bool is_stuck(const struct node_view *node)
{
	return node->published.worker != TRI_YES && (str_empty(node->state) || node_needs_data(node));
}

/* True: it is in sync. Else *ret_why. */
static bool wait_filled(const struct database *before, const char *name, char **ret_why)
{
	uint64_t idle_ms = clock_now_ms();
	_cleanup_free_ char *said = NULL;
	while (clock_now_ms() < idle_ms + IDLE_MS) {
		struct overview overview;
		const struct database *database = database_gather_again(before, &overview);
		const struct node_view *node = database ? database_node(database, name) : NULL;
		bool filled = node && node->published.role == ROLE_REPLICA && !is_stuck(node) && str_equal(node->state, "replica");
		if (node && !is_stuck(node))
			idle_ms = clock_now_ms();
		_cleanup_free_ char *trouble = node ? agent_text_shorten(node->trouble, name) : NULL;
		if (node)
			str_set(ret_why, trouble ? trouble : "no reason was reported");
		if (node && !str_empty(node->state) && !str_equal(node->state, said)) {
			printf("  %s\n", node->state);
			fflush(stdout);
			str_set(&said, node->state);
		}
		overview_clear(&overview);
		if (filled)
			return true;
		clock_pause_ms(LOOK_MS);
	}
	return false;
}

int rebuild(const struct overview *overview, struct database *database, const char *name, bool yes)
{
	const struct node_view *node = database_node(database, name);
	struct error err = {0};
	if (node)
		positions_gather(database);
	_cleanup_free_ char *refused = node ? why_not_rebuild(overview, database, node) : str_dup("there is no such node in this cluster"),
			    *attribute = str_printf("systole-%s-fill", database->name), *why = NULL;
	if (refused) {
		_cleanup_free_ char *text = text_split_command(refused);
		printf("Refused: %s\n", text);
		return 1;
	}
	(node->trouble_id == REASON_FOREIGN_DATA ? foreign_print : own_print)(database, node);
	if (!prompt_confirm(yes))
		return 1;
	bool before = was_asked(attribute, name);
	if (!before && ask(attribute, name, true, &err)) {
		printf("%s\n", err.sentence);
		return 1;
	}
	puts("The rebuild continues even if you interrupt this command:");
	fflush(stdout);
	if (wait_filled(database, name, &why)) {
		printf("%s is in sync.\n", name);
		return 0;
	}
	/* It must not be heard on another day. */
	if (!before)
		(void)ask(attribute, name, false, &err);
	printf("%s was not rebuilt: %s\n", name, why ? why : "Pacemaker does not answer");
	return 1;
}
