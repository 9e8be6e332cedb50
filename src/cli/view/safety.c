#include "cli/view/safety.h"

#include "base/str.h"
#include "cli/view/finding.h"
#include "cli/view/judge.h"
#include "cli/view/overview.h"
#include "cli/view/site.h"
#include "core/config/param.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"
#include "core/facts/verdict.h"

const struct node_view *database_unfenced_node(const struct database *database)
{
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		if ((node->online || node->unclean) && (node->fencing == FENCING_MISSING || node->fencing == FENCING_FAILED))
			return node;
	}
	return NULL;
}

/* Tells whether the cluster keeps quorum after losing `gone` more nodes. Of two nodes one is enough, as with Corosync's two_node. */
static bool quorum_stays(const struct overview *overview, uint64_t gone)
{
	return overview->quorum && !overview->outdated && overview->members >= gone + (overview->size == 2 ? 1 : overview->size / 2 + 1);
}

static bool commits_continue(const struct tally *tally, uint64_t replicas)
{
	return replicas >= tally->acknowledgers || ((tally->voters == 2 || tally->witness) && tally->may_go_alone);
}

/* Counts the replicas that could be promoted if the primary failed. Returns 0 if commits must wait for a replica, and Pacemaker might
 * choose one that does not receive. */
static uint64_t successors_count(const struct database *database, const struct tally *tally)
{
	uint64_t count = 0;
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		_cleanup_free_ char *unfit = why_not_promotable(database, node);
		if (!node->online || node->published.role != ROLE_REPLICA)
			continue;
		/* Pacemaker may choose a replica that the other nodes do not reach, and its commits would wait for them. */
		if (tally->acknowledgers && !tally->may_go_alone && str_empty(node->unfit) && !node->why_not_allowed &&
		    !node_receives(database, node))
			return 0;
		count += !unfit;
	}
	return count > tally->gone ? count - tally->gone : 0;
}

/* Tells whether quorum, an election and commits survive the loss of `gone` nodes, at worst the primary and working replicas. */
static bool survives_loss(const struct overview *overview, const struct tally *tally, uint64_t gone)
{
	return quorum_stays(overview, gone) && tally->replicas + tally->witness + 1 - gone >= tally->reports &&
	       commits_continue(tally, tally->replicas - gone);
}

static bool failover_is_enabled(const struct database *database)
{
	return database->managed && database->notifies && !database_primary(database)->maintenance;
}

/* Tells whether the primary's server was unreachable, or denied the login, when positions_gather() asked it. No replica could reconnect
 * then, and monitors notice that only later. There must be a primary. */
static bool primary_refuses(const struct database *database)
{
	const struct peer_facts *published = &database_primary(database)->published;
	return published->asked == TRI_NO || published->denied == TRI_YES;
}

static bool is_unready(const struct node_view *node)
{
	return !str_empty(node->unready) || node->trouble_id == REASON_REHEARSAL_FAILED;
}

uint64_t database_failures_tolerated(const struct overview *overview, const struct database *database)
{
	struct tally tally;
	uint64_t spare = 0;
	if (!tally_count(database, &tally) || tally.alone || tally.changes || !failover_is_enabled(database) ||
	    database_unfenced_node(database) || primary_refuses(database) ||
	    (tally.voters == 2 && database_primary(database)->fencing == FENCING_OFF))
		return 0;
	for (size_t i = 0; i < database->count; i++)
		tally.replicas -= tally.replicas && node_receives(database, &database->nodes[i]) && is_unready(&database->nodes[i]);
	while (spare < successors_count(database, &tally) && spare < tally.replicas && survives_loss(overview, &tally, spare + 1))
		spare++;
	return spare;
}

static char *tolerance_sentence(const struct overview *overview, const struct database *database)
{
	struct tally tally;
	uint64_t spare = database_failures_tolerated(overview, database);
	if (tally_count(database, &tally) && tally.alone && tally.voters > 1)
		return str_dup(database->durability == DURABILITY_MAJORITY
				   ? "No failover is possible: its last commits may exist only on that node."
				   : "It is running without replicas: new commits exist only on that node.");
	if (!failover_is_enabled(database))
		return str_dup("No failover is possible now.");
	if (database_unfenced_node(database))
		return str_dup("The cluster cannot survive the loss of a node: fencing does not work.");
	if (spare == 0 && tally_count(database, &tally) && tally.witness && tally.replicas && tally.acknowledgers && !tally.may_go_alone)
		return str_dup("With durability=majority, writes wait while one of the two database nodes is down.");
	if (spare == 0)
		return str_dup("The cluster cannot survive the loss of another node.");
	return spare == 1 ? str_dup("The cluster can survive the loss of 1 node.")
			  : str_printf("The cluster can survive the loss of %llu nodes.", (unsigned long long)spare);
}

static bool writes_continue_without(const struct overview *overview, const struct database *database, const struct node_view *node)
{
	struct tally tally;
	if (!quorum_stays(overview, 1) || !tally_count(database, &tally) || tally.changes)
		return false;
	/* A non-voting replica may have to vote again while voters are missing. */
	if (node->published.role == ROLE_LEAF || node_is_witness(node))
		return tally.replicas >= tally.acknowledgers;
	uint64_t left = tally.replicas - (tally.replicas && node_receives(database, node));
	return tally.voters == 1 ||
	       (!tally.alone && failover_is_enabled(database) && !primary_refuses(database) && commits_continue(&tally, left));
}

static bool has_successor(const struct database *database)
{
	for (const struct node_view *node = database->nodes; node < database->nodes + database->count; node++) {
		_cleanup_free_ char *unfit = why_not_promotable(database, node);
		if (!unfit && node != database_primary(database))
			return true;
	}
	return false;
}

char *node_stop_verdict(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may)
{
	const struct node_view *primary = database_primary(database);
	uint64_t spare = database_failures_tolerated(overview, database);
	*ret_may = TRI_UNKNOWN;
	/* A node that looks offline may be the primary in the other partition. */
	if (!overview->quorum || overview->outdated)
		return str_dup("Not known: this part of the cluster has no quorum. Run this on a node in the other part.");
	if (node_is_silent(node) || (!primary && node->published.role == ROLE_UNKNOWN))
		return str_printf("Not known: %s has not reported its state. Try again in half a minute.", node->name);
	*ret_may = TRI_NO;
	if (node == primary)
		return has_successor(database)
			   ? str_printf("No: %s is the primary. First: systole switchover", node->name)
			   : str_printf("No: %s is the primary, and no other node can be promoted: systole why", node->name);
	if (node->online && !writes_continue_without(overview, database, node))
		return str_printf("No: without %s there would be no primary that takes writes safely. systole status says what is missing.",
				  node->name);
	*ret_may = TRI_YES;
	if (!node->online || node->published.role == ROLE_UNKNOWN || node->published.role == ROLE_LEAF)
		return str_printf("Yes: the availability of %s does not depend on that node.", database->name);
	return str_printf("Yes. Until it is back, %s", spare > (node_receives(database, node) || node_is_witness(node))
							   ? "the cluster can still survive the loss of another node."
							   : "the cluster cannot survive the loss of another node.");
}

/* Returns why the primary may acknowledge a commit that no replica has, although semi-sync is configured; NULL: it does not. */
static const char *why_not_guaranteed(const struct node_view *primary)
{
	if (primary->published.unguarded == TRI_YES)
		return "lacks the plugin systole_kill";
	if (primary->trouble_id == REASON_EXTERNAL_REPLICA_ACKNOWLEDGES)
		return "has an external replica that acknowledges commits";
	if (primary->trouble_id == REASON_VARIABLE_CHANGED)
		return "has an unsafe setting";
	return primary->trouble_id == REASON_SEMI_SYNC_OFF ? "waits for no replica" : NULL;
}

bool database_is_guaranteed(const struct database *database)
{
	struct tally tally;
	return tally_count(database, &tally) && !tally.alone && tally.acknowledgers && !why_not_guaranteed(database_primary(database));
}

char *database_copies_text(const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	struct tally tally;
	if (!tally_count(database, &tally) || tally.alone)
		return NULL;
	uint64_t others = tally.acknowledgers;
	if (others && why_not_guaranteed(primary))
		return str_printf("A failover can lose acknowledged commits: %s %s.", primary->name, why_not_guaranteed(primary));
	return others ? str_printf("A commit is acknowledged when %llu nodes have it.", (unsigned long long)others + 1)
		      : str_printf("A commit is acknowledged when %s has it.", primary->name);
}

bool database_is_served(const struct overview *overview, const struct database *database)
{
	const struct node_view *primary = database_primary(database);
	return primary && overview->quorum && !overview->outdated && primary->published.no_address != TRI_YES;
}

static char *adoption_sentence(const struct database *database)
{
	const char *old = env_get(database->parameters, "OCF_RESKEY_old_primary");
	size_t following = 0, servers = 0;
	for (size_t i = 0; i < database->count; i++) {
		following += database->nodes[i].online && str_equal(database->nodes[i].state, STATE_ADOPTS);
		servers += !node_is_witness(&database->nodes[i]);
	}
	return str_printf("%s is being adopted: %zu of %zu nodes replicate from the old primary %s%s. There is no failover before `systole "
			  "adopt --finish`.",
			  database->name, following, servers, old ? old : "",
			  following && !database->old_position ? ", which does not answer" : "");
}

char *database_summary(const struct overview *overview, const struct database *database, int64_t now)
{
	const struct node_view *primary = database_primary(database);
	if (overview->outdated)
		return str_printf(
		    "%s: the primary is not known, because Corosync has no quorum here, or is still forming a membership. The table may "
		    "be out of date. Run systole on another node.",
		    database->name);
	if (!overview->quorum && primary)
		return str_printf(
		    "%s: this part of the cluster has no quorum: %llu of %llu nodes are here. %s was the primary. It serves clients only "
		    "while enough replicas replicate from it. The other nodes may have elected another.",
		    database->name, (unsigned long long)overview->members, (unsigned long long)overview->size, primary->name);
	if (!overview->quorum)
		return str_printf("%s: no primary, because this part of the cluster has no quorum: %llu of %llu nodes are here.",
				  database->name, (unsigned long long)overview->members, (unsigned long long)overview->size);
	for (size_t i = 0; !primary && i < database->count; i++)
		if (node_is_silent(&database->nodes[i]))
			return str_printf("%s: the primary is not known, because %s has not reported its state.", database->name,
					  database->nodes[i].name);
	for (size_t i = 0; !primary && i < database->count; i++)
		if (database->nodes[i].hears)
			return str_printf(
			    "%s: the primary is outside of the cluster, because the network is unstable. %s still replicates from "
			    "it, so no other is elected.",
			    database->name, database->nodes[i].name);
	if (!primary && database->adopting)
		return adoption_sentence(database);
	if (!primary) {
		char *site = site_summary(overview, database);
		return site ? site : str_printf("%s: no primary, so nobody can write.", database->name);
	}
	_cleanup_free_ char *age = age_text(primary->since, now),
			    *since = primary->since ? str_printf(", promoted %s ago", age) : str_dup(""),
			    *safe = tolerance_sentence(overview, database);
	return str_printf("%s: %s is the primary%s.\n%s", database->name, primary->name, since, safe);
}

/* Reports a witness that has no vote, although the pair may rely on it instead of fencing. */
static void witness_check(const struct database *database, const struct node_view *node,
			  void (*tell)(void *data, const struct finding *finding), void *data)
{
	const struct node_view *primary = database_primary(database);
	_cleanup_free_ char *what = str_printf("witness %s", node->name),
			    *command = str_printf("crm_resource --resource %s --meta --set-parameter clone-max --parameter-value %zu",
						  database->clone ? database->clone : database->name, database->count);
	struct finding finding = {.what = what, .where = database->name, .reason = REASON_WITNESS_WITHOUT_VOTE};
	if (database->instances < 3 && database->count > 2) {
		finding.present = "clone-max does not count it, so it does not vote";
		finding.command = command;
	} else if (node->online && primary && primary->published.record.voters == 3 &&
		   record_named_count(&primary->published.record) == 2) {
		finding.present = "it does not vote yet, so there is no failover";
		finding.command = "systole why";
	}
	if (finding.present)
		tell(data, &finding);
}

static void standby_check(const struct overview *overview, const struct database *database,
			  void (*tell)(void *data, const struct finding *finding), void *data)
{
	_cleanup_free_ char *why = why_not_standby_healthy(overview, database);
	if (why)
		tell(data, &(struct finding){.what = "standby site", .where = database->name, .present = why, .command = "systole why"});
}

void safety_check(const struct overview *overview, const struct database *database, void (*tell)(void *data, const struct finding *finding),
		  void *data)
{
	for (size_t i = 0; i < database->count; i++) {
		const struct node_view *node = &database->nodes[i];
		_cleanup_free_ char *what = str_printf("start on %s", node->name);
		if (node->online && node->failure)
			tell(data, &(struct finding){.what = what, .where = database->name, .present = node->failure});
		if (node_is_witness(node))
			witness_check(database, node, tell, data);
		if (node->links)
			tell(data, &(struct finding){.what = "network", .where = database->name, .present = node->links});
	}
	if (!database_primary(database) && database->adopting)
		tell(data, &(struct finding){.what = "adoption",
					     .where = database->name,
					     .present = "not finished, so there is no failover",
					     .command = "systole adopt --finish --user NAME",
					     .reason = REASON_NO_PRIMARY});
	else if (database_is_standby(database))
		standby_check(overview, database, tell, data);
	else if (!database_primary(database) || !overview->quorum)
		tell(data, &(struct finding){.what = "primary",
					     .where = database->name,
					     .present = overview->quorum ? "there is none, so nobody can write"
									 : "there is none here, without quorum",
					     .command = "systole why",
					     .reason = REASON_NO_PRIMARY});
}
