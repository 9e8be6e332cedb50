/* Refuses a command that is not needed, or that would lose more data than it says. */
#include "cli/view/refusals.h"

#include <stdlib.h>

#include "base/error.h"
#include "base/list.h"
#include "base/str.h"
#include "cli/view/outage.h"
#include "cli/view/safety.h"
#include "cli/view/site.h"
#include "core/config/config.h"
#include "core/election/decide_proof.h"
#include "core/facts/members.h"
#include "core/facts/reason.h"
#include "core/facts/topology.h"
#include "core/replica/decide_join.h"

#define NO_QUORUM "this part of the cluster has no quorum: run this on a node in the other part"

/* Returns why a node cannot count as lost with its data, or NULL if it is removed, empty, or known to be down. As long as its disk
 * exists, so do its unreplicated writes. The caller frees. */
static char *why_not_lost(const char *name, const struct node_view *node, enum tri clean)
{
	if (!node)
		return nullptr;
	if (node->online && node->published.data == TRI_NO && node->published.worker != TRI_YES)
		return nullptr;
	if (node->online && node->published.data == TRI_YES)
		return str_printf("%s is up and has its data, and is promoted as soon as possible: systole why %s", name, name);
	if (node->online)
		return str_printf("%s is up, but has not reported whether it has its data: start the resource there, or stop its Pacemaker",
				  name);
	if (clean != TRI_YES)
		return str_printf("%s may still run, and take writes: it was not fenced. When it is switched off for good: "
				  "stonith_admin --confirm %s",
				  name, name);
	return nullptr;
}

static bool is_successor(const struct node_view *node, const char *name)
{
	return !str_equal(node->name, name) && node->online && node->published.role == ROLE_REPLICA && node->published.data == TRI_YES;
}

static bool is_missing(const struct node_view *node)
{
	return !node || !node->online || !votes_here(&node->published) || node->published.data == TRI_NO;
}

const char *database_awaited(const struct database *database)
{
	const struct record *record = database_record(database);
	const char *missing = is_missing(database_node(database, record->primary)) ? record->primary : nullptr;
	bool waits = false;
	array_each (node, database->nodes, database->count) {
		waits = waits || (node->online && node->unfit_id == REASON_PROOF_AWAITED);
		if (!missing && is_missing(node) && record_names(record, node->name))
			missing = node->name;
	}
	if (!waits)
		return nullptr;
	return missing ? missing : record->primary;
}

char *why_not_give_up(const struct overview *overview, const struct database *database, const char *name, enum tri clean)
{
	const struct record *record = database_record(database);
	const struct node_view *primary = database_primary(database);
	if (!overview->quorum)
		return str_dup(NO_QUORUM ". If those nodes are gone for good, see \"The majority is lost\" in the guide");
	if (primary)
		return str_printf("%s is the primary: there is nothing to give up", primary->name);
	/* It need not be fenced: the election goes by the usual rules. */
	const char *awaited = database_awaited(database);
	if (awaited)
		return str_equal(awaited, name) ? nullptr : str_printf("the node that the election waits for is %s", awaited);
	if (record->mode != RECORD_ALONE)
		return str_dup("no node is known to have unreplicated writes. To see why no node is promoted: systole why");
	if (!str_equal(record->primary, name))
		return str_printf("the node with unreplicated writes is %s", record->primary);
	char *back = why_not_lost(name, database_node(database, name), clean);
	if (back)
		return back;
	for (size_t i = 0; i < database->count; i++)
		if (is_successor(&database->nodes[i], name))
			return nullptr;
	return str_dup("no other node is up with data, so none could be promoted. Start the other nodes; if all data is gone, see \"All "
		       "data gone\" in the guide");
}

/* How far giving up advances the epoch of two voters. While the survivor was off, the lost node may have been promoted many times, ten
 * epochs later each time. If its disk comes back, it must hold no newer record. With more voters, a survivor has taken part in each
 * election. */
#define EPOCHS_UNSEEN 1000

struct record record_given_up(const struct record *record)
{
	struct record next = *record;
	next.mode = RECORD_MAJORITY;
	next.version++;
	if (record->voters <= 2) {
		next.epoch += EPOCHS_UNSEEN;
		next.version = 1;
	}
	return next;
}

struct record database_given_up(const struct database *database)
{
	struct record next = *database_record(database);
	bool waits = database_awaited(database) != nullptr;
	if (!waits)
		next = record_given_up(&next);
	for (size_t i = 0; i < database->count; i++)
		waits = waits || (database->nodes[i].published.amnesia && database->nodes[i].published.data == TRI_YES);
	next.version += waits ? VERSION_GIVEN_UP : 0;
	return next;
}

const struct node_view *node_lacking_record(const struct database *database, const struct record *record)
{
	array_each (node, database->nodes, database->count)
		if (node->online && node->published.role == ROLE_REPLICA && record_newer(record, &node->published.record))
			return node;
	return nullptr;
}

/* Builds the facts that a node's agent would have when asked to rebuild. The caller frees only the array of peers, whose contents
 * belong to the overview. */
static struct facts node_facts_make(const struct database *database, const struct node_view *node)
{
	struct facts facts = {
	    .record = node->published.record, .promised = node->published.promised, .fill_asked = TRI_YES, .peers_known = TRI_YES};
	facts.peers = mem_alloc(database->count * sizeof(*facts.peers));
	for (size_t i = 0; i < database->count; i++)
		if (&database->nodes[i] != node && database->nodes[i].online && database->nodes[i].published.name)
			facts.peers[facts.peer_count++] = database->nodes[i].published;
	facts.server.executed = node->published.position;
	return facts;
}

/* Returns why a node's agent would refuse to replace its data, or NULL. It applies the agent's own rule, so that the user hears of a
 * refusal at once. The caller frees. */
static char *why_not_replaceable(const struct database *database, const struct node_view *node)
{
	struct config config;
	struct error err = {0};
	if (config_load(database->parameters, &config, &err))
		return str_dup(err.sentence);
	str_set(&config.instance.node, node->name);
	config.instance.clone_max = database->instances;
	config.instance.clustered = true;
	struct facts facts = node_facts_make(database, node);
	const struct peer_facts *primary = facts_primary(&facts), *other = facts_without_data(&facts);
	char *why = nullptr;
	if (!primary)
		why = str_printf("%s took part in a later election, and cannot replicate from the current primary: systole why %s",
				 node->name, node->name);
	else if (other)
		why = str_printf("%s has no data now, and is provisioned first", other->name);
	else if (node->trouble_id != REASON_FOREIGN_DATA && !facts_may_replace(&config, &facts, primary))
		why = str_printf("too few other nodes are in sync with %s: start them, and wait until they are", primary->name);
	free(facts.peers);
	config_clear(&config);
	return why;
}

bool node_needs_data(const struct node_view *node)
{
	return node->published.diverged == TRI_YES || node->trouble_id == REASON_ERRANT_TRANSACTIONS ||
	       node->trouble_id == REASON_REPLICATION_STOPPED || node->state == NODE_DIVERGED || node->trouble_id == REASON_PAGE_DAMAGED ||
	       node->state == NODE_DAMAGED || node->state == NODE_NOT_FILLED;
}

char *why_not_rebuild(const struct overview *overview, const struct database *database, const struct node_view *node, bool forced)
{
	const struct node_view *primary = database_primary(database);
	bool source_is_outside = database_is_standby(database) || database->adopting;
	bool is_banned = database->adopting ? node->not_adopted : node->why_not_allowed && node->stopped;
	if (!overview->quorum)
		return str_dup(NO_QUORUM);
	if (node_is_witness(node))
		return str_printf("%s is the witness, and has no data to rebuild", node->name);
	if (!primary && ((forced && !source_is_outside) || !database_source_position(database)))
		return str_dup("there is no primary to copy the data from: systole why");
	if (node == primary)
		return str_printf("%s is the primary. First: systole switchover", node->name);
	if (!node->online || (forced ? node->standby || is_banned : node->published.role == ROLE_UNKNOWN))
		return str_printf("%s does not run the resource: start it there first", node->name);
	if (node->published.worker == TRI_YES)
		return str_printf("%s is already being provisioned, or is recovering", node->name);
	if (!forced && !node_needs_data(node))
		return str_printf("%s has found nothing wrong with its data. To rebuild it anyway: systole rebuild %s --force --ssh",
				  node->name, node->name);
	return primary ? why_not_replaceable(database, node) : nullptr;
}

/* Counts the voters on which Pacemaker can run the agent, whether or not their servers start. */
static uint64_t voters_at_hand(const struct database *database)
{
	uint64_t count = 0;
	array_each (node, database->nodes, database->count)
		count += node->online && !node->standby && !node->non_voting;
	return count;
}

char *why_not_run_alone(const struct overview *overview, const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	struct tally tally;
	if (!overview->quorum)
		return str_dup(NO_QUORUM ". If those nodes are gone for good, see \"The majority is lost\" in the guide");
	if (!tally_count(database, &tally))
		return str_dup("the resource's parameters are invalid: systole check");
	if (!primary_waits_for_replicas(primary) && node_state_now(primary) == NODE_PRIMARY_ALONE)
		return str_printf("%s is running without replicas already: there is nothing to do", primary->name);
	if (!primary_waits_for_replicas(primary))
		return str_dup("the primary reports no commits that wait for a replica: there is nothing to do. If writes have only just "
			       "stopped, try again in 15 s");
	/* COMPAT 0.6.0: it reads no request. */
	if (primary->published.assumes_adaptive == TRI_YES)
		return str_printf("the agent on %s is too old for this command: upgrade Systole there", primary->name);
	if (tally.may_go_alone)
		return str_dup("with durability=adaptive the primary goes on by itself as soon as it can: there is nothing to do");
	if (tally.voters > 2 && voters_at_hand(database) <= tally.voters / 2)
		return str_dup("a majority of the nodes must record it: first start another node, or end its standby");
	return nullptr;
}

char *why_not_drill(const struct overview *overview, const struct database *database)
{
	if (!database_primary(database))
		return str_dup("there is no primary: systole why");
	if (database->durability == DURABILITY_ASYNC)
		return str_dup("with durability=async a crash loses the last writes of your clients");
	if (database->pinned_to)
		return str_printf("a constraint pins the primary to %s: systole check", database->pinned_to);
	array_each (node, database->nodes, database->count)
		if (!node->online || !str_empty(node->trouble))
			return str_printf("%s: %s", node->name, node->online ? node->trouble : "it is offline");
	return database_failures_tolerated(overview, database)
		   ? nullptr
		   : str_dup("the cluster cannot survive the loss of a node now: systole status");
}
