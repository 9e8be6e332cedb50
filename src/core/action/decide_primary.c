#include "core/action/decide_primary.h"

#include <stdio.h>
#include <string.h>

#include "base/list.h"
#include "core/election/decide_record.h"
#include "core/facts/generation.h"
#include "core/facts/topology.h"
#include "core/facts/votes.h"
#include "core/facts/witness.h"
#include "core/health/decide_grey.h"
#include "core/health/durability.h"

#define NOT_RECEIVED "the replicas are connected, and have yet to receive the unreplicated writes"
#define TO_RUN_ALONE "If no replica can be repaired: " RUN_ALONE_COMMAND

static struct record record_next(const struct config *config, const struct facts *facts, enum record_mode mode)
{
	struct record record = {.epoch = facts->primary_epoch, .version = 1, .mode = mode, .voters = facts_voters(config, facts)};
	if (facts->record.epoch == record.epoch)
		record.version = facts->record.version + 1;
	if (mode != RECORD_MAJORITY)
		record.waiver = durability_waiver(facts);
	snprintf(record.primary, sizeof(record.primary), "%s", config->instance.node ? config->instance.node : "localhost");
	facts_name_voters(config, facts, &record);
	return record;
}

/* Tells whether the voters are others than the record names. */
static bool voters_have_changed(const struct config *config, const struct facts *facts)
{
	return facts_unnamed(config, facts) ||
	       (witness_newcomer(config, facts) && strcmp(record_next(config, facts, RECORD_MAJORITY).named, facts->record.named) != 0);
}

/* Replicas that may acknowledge: connected, as the server says, but no more than have a node; none when commits are stuck all the same, unless a
 * mark has just been acknowledged. */
static uint64_t acknowledging(const struct facts *facts)
{
	uint64_t connected = facts->server.clients, replicas = 0;
	if (facts->stuck == TRI_YES && facts_marked(facts) != TRI_YES)
		return 0;
	if (facts_outsiders(facts) == TRI_YES && facts->server.ours < connected)
		connected = facts->server.ours;
	array_each (peer, facts->peers, facts->peer_count) {
		/* Until it has noticed, it may acknowledge what it passes over. */
		if (peer->role == ROLE_REPLICA && peer_is_outdated(facts, peer) && peer->diverged != TRI_YES &&
		    facts->record.mode == RECORD_ALONE)
			return 0;
		replicas += peer->role == ROLE_REPLICA && !peer_is_outdated(facts, peer);
	}
	return facts->peers_known == TRI_YES && replicas < connected ? replicas : connected;
}

/* Where the clients' writes wait, and not for an acknowledgement, it would as well, and with it the monitor that is to say why. */
static struct verdict mark_again(const struct facts *facts, const char *why)
{
	bool heard = facts->server.waiting_known == TRI_YES && facts->server.waiting == 0;
	struct verdict v = verdict_step(STEP_MARK, "%s", why);
	v.number = facts->primary_epoch;
	/* Commits that ended just as semi-sync was switched on look like failed ones, until the next commit. */
	bool idle = facts->server.replicas_known == TRI_YES && !facts->server.lasting && facts->disk.state == DISK_WRITES;
	if (!facts_disk_ill(facts) && (idle || !(facts->grey.ms && heard)))
		return v;
	return facts->record.mode == RECORD_ALONE
		   ? verdict_because(REASON_NO_REPLICA_ACKNOWLEDGES, OCF_DEGRADED_PROMOTED, "%s", NOT_RECEIVED)
		   : verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
}

/* Rule 9, and 13: the replicas are connected, and commits wait for them. Once one of ours was acknowledged they hold everything, and only
 * then the record may say so. */
static struct verdict decide_back(const struct config *config, const struct facts *facts)
{
	struct record record = record_next(config, facts, RECORD_MAJORITY);
	enum tri marked = facts_marked(facts);
	/* What was released before is released again: the record still says so. */
	bool alone = marked == TRI_NO && facts->record.mode == RECORD_ALONE && !durability_insists(config, facts);
	if (alone && facts->quorum == TRI_UNKNOWN && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_QUORUM);
	if (alone && facts->quorum == TRI_YES && facts->moment_over == TRI_YES && facts_confirmed(config, facts))
		return verdict_step(STEP_RELEASE_COMMITS,
				    "still running without replicas: the replicas are connected, but do not acknowledge");
	if (marked == TRI_NO)
		return verdict_because(REASON_NO_REPLICA_ACKNOWLEDGES, OCF_DEGRADED_PROMOTED, "%s", NOT_RECEIVED);
	if (facts_outsiders(facts) != TRI_NO)
		return facts->outsider ? verdict_remedy(verdict_because(REASON_EXTERNAL_REPLICA_ACKNOWLEDGES, OCF_DEGRADED_PROMOTED,
									"the replicas are connected, but an external replica acknowledges "
									"too: whether they have all commits is not known"),
							"Switch its semi-sync off: %s", facts->outsider)
				       : verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED_PROMOTED,
							 "replicas are connected, but whether they are nodes of this cluster is not known");
	if (marked == TRI_UNKNOWN)
		return mark_again(facts, "enough replicas are back");
	record.voters = facts_voters_marked(config, facts);
	facts_name_voters(config, facts, &record);
	return verdict_record(&record, "enough replicas have all commits");
}

/* Returns what keeps any primary from running without replicas now, whatever durability says, or NULL. */
static const char *why_not_alone(const struct facts *facts)
{
	if (!facts->primary_epoch)
		return "it was promoted as a single node: do a switchover";
	/* Alone it would end no commit, either. */
	if (decide_disk(facts, OCF_DEGRADED_PROMOTED).step != STEP_NONE)
		return "its own disk takes no writes";
	if (facts->quorum == TRI_UNKNOWN)
		return "whether this node has quorum is not known";
	if (facts->quorum != TRI_YES)
		return "Corosync says that this node has no quorum";
	return facts->rejoining == TRI_YES ? "the network has just come back" : nullptr;
}

/* Says that commits wait. obstacle: why the primary does not run without replicas; NULL: only because nobody has asked for it. */
static struct verdict say_blocked(const struct facts *facts, uint64_t k, const char *obstacle)
{
	bool are_silent = facts->stuck == TRI_YES && facts->server.clients >= k;
	_cleanup_free_ char *cause = are_silent ? str_dup("the connected replicas do not acknowledge")
						: str_printf("%llu of %llu semi-sync replicas are connected",
							     (unsigned long long)acknowledging(facts), (unsigned long long)k);
	if (obstacle)
		return verdict_because(REASON_COMMITS_WAIT, OCF_DEGRADED_PROMOTED, "commits are blocked: %s; %s", cause, obstacle);
	return verdict_remedy(verdict_because(REASON_COMMITS_WAIT, OCF_DEGRADED_PROMOTED, "commits are blocked: %s", cause), TO_RUN_ALONE);
}

static bool alone_is_recorded(const struct config *config, const struct facts *facts)
{
	return facts->record.mode == RECORD_ALONE && facts->record.epoch == facts->primary_epoch &&
	       str_equal(facts->record.primary, config->instance.node);
}

/* With durability=majority commits wait until a replica is back, or a person asks for a waiver.
 *
 * Rule 12: the replica may need a copy first, and every copy waits for the commits that are under way. Those then end without their
 * clients. Readers will see their rows, so the election is first bound to this node. */
static struct verdict decide_insisting(const struct config *config, const struct facts *facts, uint64_t k)
{
	struct record record = record_next(config, facts, RECORD_ALONE);
	if (facts->alone_asked == TRI_YES) {
		record.waiver = WAIVER_COMMAND;
		return verdict_record(&record,
				      "`" RUN_ALONE_COMMAND "`: will run without replicas once a majority of the nodes has agreed");
	}
	if (facts->copy_held_up != TRI_YES)
		return say_blocked(facts, k, nullptr);
	if (!alone_is_recorded(config, facts))
		return verdict_record(&record, "a copy for a replica waits for the commits that wait for a replica");
	if (!facts_confirmed(config, facts))
		return say_blocked(facts, k, nullptr);
	return verdict_step(STEP_FREE_COPY, "disconnects the clients whose commits wait, so that a replica's copy can finish");
}

/* Rule 8. Commits wait, for replicas are missing: the record first, then its confirmation by a majority of the nodes, and only then they
 * are released. */
static struct verdict decide_alone(const struct config *config, const struct facts *facts, uint64_t k)
{
	bool depends_on_quorum = facts->primary_epoch && decide_disk(facts, OCF_DEGRADED_PROMOTED).step == STEP_NONE;
	if (depends_on_quorum && facts->quorum == TRI_UNKNOWN && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_QUORUM);
	/* crm_mon keeps the first message, so an obstacle that passes in a moment must not hide the command. */
	bool names_command = durability_insists(config, facts) && depends_on_quorum && facts->quorum != TRI_NO;
	if (why_not_alone(facts))
		return say_blocked(facts, k, names_command ? nullptr : why_not_alone(facts));
	if (durability_insists(config, facts))
		return decide_insisting(config, facts, k);
	/* A replica that has just been restarted is back in a moment. */
	if (facts->moment_over != TRI_YES)
		return verdict_step(STEP_WAIT, "%llu of %llu semi-sync replicas are connected", (unsigned long long)acknowledging(facts),
				    (unsigned long long)k);
	if (!alone_is_recorded(config, facts)) {
		struct record record = record_next(config, facts, RECORD_ALONE);
		return verdict_record(&record,
				      "the semi-sync replicas are gone: will run without replicas once a majority of the nodes has agreed");
	}
	if (facts_voters(config, facts) == 2 && !facts_clean_known(facts) && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_CLEAN);
	if (facts_confirmed(config, facts))
		return verdict_step(STEP_RELEASE_COMMITS, "will run without replicas: a majority of the nodes has agreed");
	struct verdict tell = decide_tell(config, facts);
	if (tell.step != STEP_NONE && facts->patience_over != TRI_YES)
		return tell;
	return facts->patience_over == TRI_YES
		   ? say_blocked(facts, k, "too few nodes have agreed that it may run without replicas")
		   : verdict_step(STEP_WAIT, "waits until a majority of the nodes agrees that it may run without replicas");
}

/* Returns the end of the sentence on a primary that runs without replicas: why durability=majority allows that. */
static const char *waiver_text(const struct config *config, const struct facts *facts)
{
	if (durability_in_force(config, facts) != DURABILITY_MAJORITY)
		return "";
	return facts->record.waiver == WAIVER_COMMAND ? ", by `" RUN_ALONE_COMMAND "`" : ", until one has caught up";
}

/* Whoever has received everything before it was connected acknowledges nothing until there is something new; and all clients may wait. */
static bool may_have_all(const struct facts *facts, uint64_t k)
{
	return facts->stuck == TRI_YES && facts->server.clients >= k && facts->marked == TRI_UNKNOWN && facts->back_failed != TRI_YES;
}

/* Tells whether the primary should not try its connected replicas yet: all writes wait for seconds during a try that fails. */
static bool replicas_are_silent(const struct facts *facts, uint64_t k)
{
	uint64_t storing = 0;
	array_each (peer, facts->peers, facts->peer_count)
		storing += peer->role == ROLE_REPLICA && peer->disk_fault != TRI_YES;
	return facts->back_failed == TRI_YES || (facts->peers_known == TRI_YES && storing < k && acknowledging(facts) >= k);
}

static struct verdict decide_primary_waits(const struct config *config, const struct facts *facts, uint64_t k)
{
	const struct server_facts *server = &facts->server;
	/* It was the only instance, and the others are yet to be filled: until they are, more was not promised. */
	bool was_only = facts->record.voters == 1;
	bool alone = facts->record.mode == RECORD_ALONE && (!durability_insists(config, facts) || was_only);
	/* In effect: nothing waits for anybody. Semi-sync that somebody has switched off before that looks the same. */
	if (alone && (was_only || facts->released == TRI_YES) && server->source_on == TRI_NO &&
	    (acknowledging(facts) < k || replicas_are_silent(facts, k)))
		return verdict_because(
		    REASON_NO_REPLICA_ACKNOWLEDGES, OCF_DEGRADED_PROMOTED,
		    "running without replicas: new commits exist only on this node (%llu of %llu semi-sync replicas connected)%s",
		    (unsigned long long)(replicas_are_silent(facts, k) ? 0 : acknowledging(facts)), (unsigned long long)k,
		    waiver_text(config, facts));
	bool waits = server->source_on == TRI_YES && server->wait_count == k;
	if (!waits || server->lossless == TRI_NO) {
		struct verdict v = waits ? verdict_step(STEP_SEMISYNC_SOURCE, "semi-sync would not have waited in every case")
					 : verdict_step(STEP_SEMISYNC_SOURCE, "semi-sync was off or waited for %llu instead of %llu",
							(unsigned long long)server->wait_count, (unsigned long long)k);
		v.number = k;
		return v;
	}
	if (facts_outsiders(facts) == TRI_YES && facts->outsiders_cut != TRI_YES)
		return verdict_step(STEP_CUT_OUTSIDERS, "an external replica acknowledges commits");
	if (durability_insists(config, facts) && may_have_all(facts, k))
		return mark_again(facts, "the replicas are connected, and may have all commits");
	if (acknowledging(facts) < k)
		return decide_alone(config, facts, k);
	if (facts->record.epoch && (facts->record.mode != RECORD_MAJORITY || facts->record.voters != facts_voters_marked(config, facts) ||
				    voters_have_changed(config, facts)))
		return decide_back(config, facts);
	if (facts->outsider)
		return verdict_remedy(verdict_because(REASON_EXTERNAL_REPLICA_ACKNOWLEDGES, OCF_DEGRADED_PROMOTED,
						      "an external replica acknowledges commits: %s", facts->outsider),
				      "Switch its semi-sync off");
	return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
}

/* durability=async: no replica is waited for, nor needed. */
static struct verdict decide_primary_unheard(const struct config *config, const struct facts *facts)
{
	struct record record = record_next(config, facts, RECORD_MAJORITY);
	record.voters = facts_voters_marked(config, facts);
	facts_name_voters(config, facts, &record);
	if (config->durability != DURABILITY_ASYNC)
		return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
	if (facts->record.epoch &&
	    (facts->record.mode != record.mode || facts->record.voters != record.voters || voters_have_changed(config, facts)))
		return verdict_record(&record, "with durability=async no replica needs to have an acknowledged commit");
	if (facts->server.source_on == TRI_YES)
		return verdict_step(STEP_RELEASE_COMMITS, "with durability=async commits wait for no replica");
	return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
}

/* Nobody has what it acknowledges, and others may have an instance again: like a primary that has lost its replicas it says so, before it does. */
static struct verdict decide_only_instance(const struct config *config, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	const struct record *record = &facts->record;
	bool own = record->epoch == facts->primary_epoch && str_equal(record->primary, config->instance.node);
	bool said = (own && record->mode == RECORD_ALONE) || config->durability == DURABILITY_ASYNC;
	bool unheard =
	    server->source_on == TRI_NO || (server->source_on == TRI_YES && server->waiting_known == TRI_YES && server->clients == 0);
	bool due =
	    facts->primary_epoch && unheard && (server->source_on == TRI_YES || !said) && (own || record->epoch < facts->primary_epoch);
	/* How many there should be is read beside the others' attributes. */
	if ((due || facts->published == TRI_NO) && config->instance.interval_ms && facts->peers_known == TRI_UNKNOWN)
		return verdict_look(LOOK_PEERS);
	if (due && facts->peers_known == TRI_YES && !facts_superseding(facts)) {
		struct record alone = record_next(config, facts, RECORD_ALONE);
		bool promised = said && config->durability != DURABILITY_ASYNC;
		/* Also nodes that say nothing. */
		if (promised && facts->nodes_known == TRI_UNKNOWN)
			return verdict_look(LOOK_CLEAN);
		if (promised && facts->nodes_known == TRI_NO)
			return verdict_because(REASON_COMMITS_WAIT, OCF_DEGRADED_PROMOTED,
					       "commits are blocked: whether another node is cut off is not known");
		if (promised && !facts_heard_by_all(facts))
			return verdict_because(
			    REASON_COMMITS_WAIT, OCF_DEGRADED_PROMOTED,
			    "commits are blocked: this is the only instance now, but a node that is cut off does not know that");
		return said ? verdict_step(STEP_RELEASE_COMMITS, "it is the only instance now: commits wait for no other")
			    : verdict_record(&alone, "it is the only instance now");
	}
	if (!facts->primary_epoch && server->source_on == TRI_NO && server->ours > 0 && config->durability != DURABILITY_ASYNC)
		return verdict_because(
		    REASON_SEMI_SYNC_OFF, OCF_DEGRADED_PROMOTED,
		    "commits do not wait for the new replica, because the primary was promoted as a single node. Do a switchover");
	return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
}

/* Rule 15. What no replica has is bound to this node first. STEP_NONE: nothing has got past the replicas. */
static struct verdict decide_only_copy(const struct config *config, const struct facts *facts, uint64_t k)
{
	bool escaped = facts->commits_escaped == TRI_YES && facts_marked(facts) != TRI_YES;
	const char *cause =
	    facts->rewrite > REWRITE_NONE ? rewrite_cause(facts->rewrite) : "a KILL has released commits that waited for a replica";
	if ((escaped || facts->rewrite > REWRITE_NONE) && k > 0 && facts->primary_epoch && facts->record.mode != RECORD_ALONE) {
		struct record record = record_next(config, facts, RECORD_ALONE);
		return verdict_record(&record, cause);
	}
	return facts->rewrite > REWRITE_NONE ? verdict_step(STEP_NEW_GENERATION, "%s", cause) : (struct verdict){0};
}

/* In place of what follows from it. */
static struct verdict say_rewritten(const struct facts *facts, struct verdict verdict)
{
	if (facts->rewritten <= REWRITE_NONE || (verdict.id != REASON_NO_REPLICA_ACKNOWLEDGES && verdict.id != REASON_COMMITS_WAIT))
		return verdict;
	struct verdict rewritten =
	    verdict_because(REASON_HISTORY_REWRITTEN, OCF_DEGRADED_PROMOTED, "the only copy: %s; %s", rewrite_cause(facts->rewritten),
			    verdict.id == REASON_COMMITS_WAIT ? "commits are blocked until a replica is rebuilt" : "replicas are rebuilt");
	return verdict.remedy ? verdict_remedy(rewritten, TO_RUN_ALONE) : rewritten;
}

struct verdict decide_monitor_primary(const struct config *config, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	uint64_t k = facts_acknowledgers(config, facts);
	if (server->writable == TRI_UNKNOWN)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED_PROMOTED, "whether clients can write is not known");
	if (server->writable == TRI_NO)
		return config->instance.interval_ms ? verdict_because(REASON_PRIMARY_READ_ONLY, OCF_FAILED_PROMOTED,
								      "the primary is read-only: somebody has set read_only")
						    : verdict_done(OCF_SUCCESS, "%s", "");
	if (!config->instance.clustered)
		return verdict_done(OCF_RUNNING_PROMOTED, "%s", "");
	if (facts_lone(config))
		return facts->rewrite > REWRITE_NONE ? decide_only_copy(config, facts, 0) : decide_only_instance(config, facts);
	const struct peer_facts *later = facts_superseding(facts);
	const struct record *record = facts_superseding_record(config, facts);
	if (later)
		return verdict_because(REASON_SUPERSEDED, OCF_FAILED_PROMOTED,
				       "superseded: %s takes part in a later epoch than this primary's, %llu", later->name,
				       (unsigned long long)facts->primary_epoch);
	if (record)
		return verdict_because(REASON_SUPERSEDED, OCF_FAILED_PROMOTED,
				       "superseded: the epoch record of epoch %llu names %.256s as the primary",
				       (unsigned long long)record->epoch, record->primary);
	if (facts->promised > facts->primary_epoch)
		return verdict_because(REASON_SUPERSEDED, OCF_FAILED_PROMOTED,
				       "superseded: this node has promised epoch %llu, which is later than this primary's, %llu",
				       (unsigned long long)facts->promised, (unsigned long long)facts->primary_epoch);
	if (server->waiting_known != TRI_YES)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED_PROMOTED, "whether commits wait for an acknowledgement is not known");
	struct verdict only = decide_only_copy(config, facts, k);
	if (only.step != STEP_NONE)
		return only;
	/* While all is well the others are looked at now and then only. */
	if (facts->peers_known != TRI_YES &&
	    (acknowledging(facts) < k || facts->stalled == TRI_YES || facts->published == TRI_NO || facts->record.mode == RECORD_ALONE ||
	     facts->record.growth || facts->address_fault || facts->damage || witness_is_unrecorded(config, facts)))
		return facts->patience_over != TRI_YES
			   ? verdict_look(LOOK_PEERS)
			   : verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED_PROMOTED, "%s", ATTRIBUTES_UNREADABLE);
	return k > 0 ? say_rewritten(facts, decide_primary_waits(config, facts, k)) : decide_primary_unheard(config, facts);
}

bool peer_may_acknowledge(const struct facts *facts, const struct peer_facts *peer)
{
	return facts->stalled == TRI_YES && facts->server.ours > 0 && facts->rewrite <= REWRITE_NONE &&
	       !facts_superseding(facts) && peer->role == ROLE_REPLICA && peer->diverged != TRI_YES && peer->worker != TRI_YES &&
	       !peer_is_outdated(facts, peer);
}
