#include "core/replica/decide_join.h"

#include <string.h>

#include "base/error.h"
#include "base/list.h"
#include "base/str.h"
#include "core/facts/generation.h"
#include "core/facts/identity.h"
#include "core/facts/ownership.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/votes.h"
#include "core/facts/witness.h"
#include "core/health/decide_drain.h"
#include "core/health/durability.h"
#include "core/replica/divergence.h"

static char *fill_command(const struct config *config)
{
	return str_printf(FILL_COMMAND_BEGIN "%s --lifetime reboot --name systole-%s" FILL_COMMAND_END,
			  config->instance.node ? config->instance.node : "NODE", config->instance.resource);
}

static struct verdict cannot_ask(const struct peer_facts *primary)
{
	return verdict_because(primary->denied == TRI_YES ? REASON_REPLICATION_DENIED : REASON_PRIMARY_UNREACHABLE, OCF_DEGRADED,
			       "the primary %s cannot be asked for its position: %.300s", primary->name,
			       primary->ask_error ? primary->ask_error : "no answer");
}

/* The one place that gives a data directory away: only while nobody else works on it. */
static struct verdict provision(const struct config *config, const struct facts *facts, const struct peer_facts *primary, const char *why)
{
	if (facts->worker == TRI_UNKNOWN && facts->detached != TRI_YES)
		return verdict_because(REASON_COPY_FAILED, OCF_DEGRADED,
				       "not provisioned from %s: whether provisioning is already running is not known", primary->name);
	if (facts->worker == TRI_YES)
		return verdict_because(REASON_PROVISIONING, OCF_SUCCESS, "it is being provisioned");
	if (facts->copies_failed >= COPIES_MAX && facts->fill_asked != TRI_YES) {
		_cleanup_free_ char *command = fill_command(config);
		return verdict_remedy(
		    verdict_because(REASON_COPIES_FAILED, OCF_DEGRADED, "provisioning failed %llu times, last error: %.200s",
				    (unsigned long long)facts->copies_failed, facts->copy_error ? facts->copy_error : "not known"),
		    "To try again: %.200s", command);
	}
	/* Meanwhile the node is what it can be: with a server that is up, its word counts in an election. */
	if (facts->copies_failed > 0 && facts->copy_due != TRI_YES && facts->fill_asked != TRI_YES)
		return verdict_quoting(verdict_because(REASON_COPY_FAILED, OCF_DEGRADED,
						       "provisioning attempt %llu of %d failed, retrying soon: %.300s",
						       (unsigned long long)facts->copies_failed, COPIES_MAX,
						       facts->copy_error ? facts->copy_error : "not known"),
				       facts->copy_error, facts->copy_remedy);
	/* The copy would be damaged too, or crash the primary. And this node's data may be the last that is whole. */
	if (primary->damaged == TRI_YES && facts->fill_asked != TRI_YES)
		return verdict_remedy(verdict_because(REASON_PAGE_DAMAGED, OCF_DEGRADED,
						      "not provisioned: the primary %.64s has a damaged page", primary->name),
				      "See \"A page is damaged\" in the guide");
	if (primary->loading == TRI_YES)
		return verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED,
				       "diverged: a session on %s writes with sql_log_bin=0; this node is rebuilt when that session ends",
				       primary->name);
	/* The copy is to hold what the primary has now, and what only this node has is kept. */
	if (primary->asked == TRI_UNKNOWN)
		return verdict_look(LOOK_PRIMARY);
	if (primary->asked == TRI_NO || !primary->position)
		return cannot_ask(primary);
	return verdict_target(STEP_PROVISION, primary->name, "%s", why);
}

struct verdict say_foreign(const char *evidence)
{
	return verdict_remedy(verdict_because(REASON_FOREIGN_DATA, OCF_DEGRADED, "%s", evidence),
			      "Check the parameter datadir and its disk, or see \"Foreign data\" in the guide");
}

struct verdict decide_foreign(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	struct verdict refusal = ownership_refusal(facts, primary, OCF_DEGRADED);
	if (refusal.id != REASON_FOREIGN_DATA)
		return refusal;
	if (facts->server.has_source == TRI_YES && facts->server.receiver != THREAD_STOPPED)
		return verdict_step(STEP_STOP_RECEIVER, "%s", refusal.reason);
	if (!primary)
		return say_foreign(refusal.reason);
	if (facts->fill_asked == TRI_YES && !facts_forgetful(config, facts))
		return provision(config, facts, primary, refusal.reason);
	_cleanup_free_ char *command = fill_command(config);
	if (facts->copy_error)
		refusal =
		    verdict_because(refusal.id, refusal.code, "%.160s; the last rebuild failed: %.160s", refusal.reason, facts->copy_error);
	return verdict_remedy(refusal, "To save that data and rebuild this node: %.200s", command);
}

/* Refuses a source that has another database. STEP_NONE: it has this one, as far as both have an identity. */
static struct verdict decide_same_database(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	const struct difference found = difference_of_database(facts, primary);
	if (found.kind == DIFFERENCE_OTHER_SITE)
		return verdict_remedy(verdict_because(REASON_FOREIGN_DATA, OCF_DEGRADED, "%s", found.evidence),
				      "Correct the parameter %s, or see \"Foreign data\" in the guide", primary->name);
	return found.kind == DIFFERENCE_FOREIGN ? decide_foreign(config, facts, primary) : (struct verdict){0};
}

/* It holds all its data, whatever that is: it can report. */
static bool is_whole(const struct peer_facts *peer)
{
	return peer->role == ROLE_PRIMARY || (peer->role == ROLE_REPLICA && peer->data == TRI_YES);
}

/* It can take this node's place in an election, too. */
static bool is_fit(const struct peer_facts *peer, const struct peer_facts *primary)
{
	return is_whole(peer) && peer->diverged != TRI_YES && peer->generation == primary->generation;
}

const struct peer_facts *facts_without_data(const struct facts *facts)
{
	array_each (peer, facts->peers, facts->peer_count)
		if (peer->data != TRI_YES && (peer->worker == TRI_YES || peer->diverged == TRI_YES))
			return peer;
	return nullptr;
}

bool facts_others_have_all(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	uint64_t fit = 0;
	if (primary->record.epoch != primary->epoch)
		return false;
	for (size_t i = 0; i < facts->peer_count; i++)
		fit += is_fit(&facts->peers[i], primary);
	/* Of two, whoever is promoted has all that was acknowledged; its mark may wait for this very node. */
	bool witness = witness_recorded(config, facts) && record_named_count(facts_record(facts)) == 3 && !facts_unnamed(config, facts);
	bool marked = primary->record.mode == RECORD_MAJORITY || facts_voters(config, facts) == 2 || witness;
	fit += witness;
	return primary->record.mode == RECORD_ALONE || (marked && fit >= facts_reports_needed(config, facts));
}

/* So many have diverged that too few are left for an election, or to acknowledge the primary's mark: they are filled one after the other, by name, or as an operator
 * says. The primary holds all that was acknowledged, and half a copy does not report: nobody is elected meanwhile who lacks any of it. */
static bool is_next(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	uint64_t needed = facts_reports_needed(config, facts), whole = 0, fit = 0;
	bool first = true;
	array_each (peer, facts->peers, facts->peer_count) {
		if (!is_whole(peer))
			continue;
		whole++;
		fit += is_fit(peer, primary);
		first = first && (peer->diverged != TRI_YES || strcmp(config->instance.node, peer->name) < 0);
	}
	/* Where there are fewer than there were, nobody else will come. */
	bool all = whole + 1 >= facts_database_voters(config, facts);
	return primary->record.epoch == primary->epoch && (whole >= needed || all) && fit < needed &&
	       (first || facts->fill_asked == TRI_YES);
}

bool facts_may_replace(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	return facts_others_have_all(config, facts, primary) || is_next(config, facts, primary);
}

bool facts_rebuilds_exhausted(const struct facts *facts)
{
	/* Each dump is a new act on the primary. A copy does not meet it again, and nothing on this node could be fixed. */
	bool repeats_itself = facts->rebuilds_alike >= REBUILDS_ALIKE_MAX && !divergence_came_of_dump(facts->rebuild_cause);
	return repeats_itself || facts->rebuilds >= REBUILDS_MAX;
}

struct verdict decide_replace(const struct config *config, const struct facts *facts, const struct peer_facts *primary, const char *state,
			      const char *what)
{
	if ((facts->identity.database || primary->data_identity.database) && !ownership_proved(facts, primary))
		return decide_foreign(config, facts, primary);
	const struct peer_facts *other = facts_without_data(facts);
	if (other && facts->worker != TRI_YES)
		return verdict_because(REASON_DIVERGED_QUEUED, OCF_DEGRADED, "diverged: %.300s; kept until %.64s is rebuilt", what,
				       other->name);
	if (facts_rebuilds_exhausted(facts) && facts->fill_asked != TRI_YES) {
		_cleanup_free_ char *command = fill_command(config);
		return verdict_remedy(
		    verdict_because(REASON_REBUILDS_REPEAT, OCF_DEGRADED,
				    "provisioning stopped: this node has diverged again after %llu rebuilds. Last cause: %.240s",
				    (unsigned long long)facts->rebuilds, facts->rebuild_cause ? facts->rebuild_cause : what),
		    "Fix the cause, then: %.200s", command);
	}
	if (facts->replaced >= COPIES_MAX && facts->fill_asked != TRI_YES) {
		_cleanup_free_ char *command = fill_command(config);
		return verdict_remedy(
		    verdict_because(REASON_NEVER_IN_SYNC, OCF_DEGRADED,
				    "provisioning stopped: after %llu attempts in a row this node was never in sync: %.160s",
				    (unsigned long long)facts->replaced, facts->rebuild_cause ? facts->rebuild_cause : what),
		    "Fix the cause, then: %.200s", command);
	}
	_cleanup_free_ char *why = str_printf("%s: %.300s; this node is rebuilt", state, what);
	return provision(config, facts, primary, why);
}

struct verdict say_rebuild_by_hand(const struct config *config, const char *what)
{
	_cleanup_free_ char *command = fill_command(config);
	return verdict_remedy(verdict_because(REASON_ERRANT_TRANSACTIONS, OCF_DEGRADED, "diverged: %.280s", what),
			      "To rebuild this node: %.200s", command);
}

/* Its data is not the primary's, or can no longer become it. what: as the end of "diverged: ". */
static struct verdict give_up(const struct config *config, const struct facts *facts, const struct peer_facts *primary, const char *what)
{
	/* Both sites may have acknowledged what the other lacks: that is for people to judge. */
	bool elsewhere = primary == &facts->site;
	/* What this node holds may be the second copy of something, as long as too few others have everything. */
	if (!elsewhere && !facts_may_replace(config, facts, primary))
		return verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED, "diverged: %.300s; kept until others are in sync", what);
	bool is_automatic = config->provision == PROVISION_AUTO && !elsewhere && !divergence_is_disputed(facts);
	if (is_automatic || facts->fill_asked == TRI_YES)
		return decide_replace(config, facts, primary, STATE_DIVERGED, what);
	return say_rebuild_by_hand(config, what);
}

struct verdict decide_compare_again(const struct difference *difference)
{
	return verdict_step(STEP_WAIT, "%s; checking again", difference->evidence);
}

/* Gives up the data of a replica for a difference that has lasted. STEP_NONE: there is no difference. */
static struct verdict decide_difference(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
					const struct difference *difference)
{
	if (difference->kind == DIFFERENCE_NONE)
		return (struct verdict){0};
	return difference->may_pass ? decide_compare_again(difference) : give_up(config, facts, primary, difference->evidence);
}

/* The relay log cannot be read: 1594 on MariaDB and MySQL 5.7, 13121 since 8.0. */
static bool is_torn_relay_log(uint64_t number)
{
	return number == 1594 || number == 13121;
}

/* An applier that waited for another one to commit first: 1964 on MariaDB, 3030 on MySQL. The cause is that other one's. Or one that was
 * killed: 1927. */
static bool is_aftermath(uint64_t number)
{
	return number == 1964 || number == 3030 || number == 1927;
}

/* Gives up the data of a replica whose applier has stopped. A copy from the position of an incident would meet that again. */
static struct verdict give_up_broken(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	const struct server_facts *server = &facts->server;
	bool at_incident = server_met_incident(server) && server->applier == THREAD_STOPPED && server->has_source == TRI_YES &&
			   gtid_set_flavour(server->executed) == GTID_FLAVOUR_MARIADB;
	if (at_incident && primary->asked == TRI_UNKNOWN)
		return verdict_look(LOOK_PRIMARY);
	if (at_incident && gtid_set_contains(server->executed, primary->position))
		return verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED,
				       "diverged: %.64s could not log a change (error 1590); this node is rebuilt after the next write there",
				       primary->name);
	const struct difference rows = difference_of_error(facts, primary);
	return give_up(config, facts, primary, rows.evidence);
}

bool server_lacks_trust(const struct server_facts *server)
{
	return error_number(server->applier_error) == 1418;
}

bool applier_retry_is_due(const struct facts *facts)
{
	return server_lacks_trust(&facts->server) && facts->server.applier == THREAD_STOPPED && facts->applier_tried == TRI_NO;
}

#define BROKEN STATE_BROKEN ": "

struct verdict say_broken(const struct facts *facts)
{
	return verdict_because(REASON_REPLICATION_STOPPED, OCF_DEGRADED, BROKEN "%.400s", facts->server.applier_error);
}

struct verdict decide_broken(const struct config *config, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	struct verdict broken = say_broken(facts);
	uint64_t number = error_number(server->applier_error);
	if (is_aftermath(number) && server->applier == THREAD_STOPPED)
		return verdict_step(STEP_START_APPLIER, "replication stopped without an error: the applier is restarted");
	/* Any other error may pass, and a copy is the way out if it does not. */
	bool copies = error_shows_divergence(server->applier_error) || facts->fill_asked == TRI_YES;
	if (!copies && !is_torn_relay_log(number) && server->applier == THREAD_STOPPED && facts->applier_tried != TRI_YES)
		return verdict_step(STEP_START_APPLIER, "replication stopped, and the cause may have passed: %.300s",
				    server->applier_error);
	if (facts->peers_known != TRI_YES)
		return facts->patience_over == TRI_YES ? broken : verdict_look(LOOK_PEERS);
	if (!copies && !is_torn_relay_log(number))
		return verdict_remedy(verdict_because(broken.id, broken.code, "%.400s", broken.reason),
				      "Fix the cause on this node: it is tried again every 30 s");
	/* A replica of an old primary or of another site is rebuilt from there, when a person says so. */
	bool outside = !facts_primary(facts) && facts_on_site(facts) && copies;
	const struct peer_facts *primary = outside ? &facts->site : facts_primary(facts);
	if (!primary && !copies && !facts->site.name)
		return verdict_remedy(
		    verdict_because(broken.id, broken.code, BROKEN "%.*s", (int)strcspn(server->applier_error, "."), server->applier_error),
		    "Start the last primary, or else see \"The relay log cannot be applied\" in the guide");
	if (!primary || !(outside || facts_others_have_all(config, facts, primary) || (copies && is_next(config, facts, primary))))
		return broken;
	if (copies)
		return give_up_broken(config, facts, primary);
	if (primary->asked == TRI_UNKNOWN)
		return facts->patience_over == TRI_YES ? broken : verdict_look(LOOK_PRIMARY);
	_cleanup_gtid_ struct gtid_set *held = server_held(server);
	if (primary->asked == TRI_YES && held && gtid_set_contains(primary->position, held))
		return verdict_step(STEP_FORGET_SOURCE, "its relay log is damaged, and is fetched again: %.300s", server->applier_error);
	return broken;
}

static struct verdict decide_empty(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	if (facts->server.user_data == TRI_UNKNOWN)
		return verdict_look(LOOK_USER_DATA);
	const struct difference schemas = difference_of_schemas(facts, primary);
	if (schemas.kind != DIFFERENCE_NONE)
		return verdict_remedy(verdict_because(REASON_DATA_WITHOUT_GTID, OCF_DEGRADED, "diverged: %s", schemas.evidence),
				      "Save them and empty the data directory");
	_cleanup_free_ char *why = str_printf("empty: it is provisioned from the primary %s", primary->name);
	return provision(config, facts, primary, why);
}

/* Tells whether no client can write before this replica follows: the primary's marker is not acknowledged, too few others are
 * connected to it, and it does not go on alone. */
static bool is_awaited_by(const struct config *config, const struct facts *facts, const struct peer_facts *source)
{
	const struct record *record = facts_record(facts);
	bool is_unmarked = source->role == ROLE_PRIMARY && record->epoch == source->epoch && record->mode != RECORD_MAJORITY;
	bool lacks_replicas = source->clients < facts_acknowledgers(config, facts);
	return is_unmarked && lacks_replicas && facts->server.replica_on == TRI_YES && durability_insists(config, facts);
}

/* Tells whether a replica should follow now, and fetch again what it has not applied:
 *  1. Applying takes long. A server that stands still within one statement could not be stopped. MySQL from 8.0 on needs no stop,
 *     and neither does MariaDB if its source is the primary again.
 *  2. The primary has all of it, and still has it in its binary logs.
 * The replica then vouches for nothing until it has that back (rule 18). */
static bool should_fetch_again(const struct facts *facts, const struct peer_facts *primary)
{
	const struct server_facts *server = &facts->server;
	bool applier_may_run_on = (server->flavour == GTID_FLAVOUR_MYSQL && server->series >= 800) || receiver_may_resume(facts, primary);
	bool takes_long = server_needs_long(server) && (applier_may_run_on || !server_stands_still(server));
	_cleanup_gtid_ struct gtid_set *held = server_held(server);
	bool is_served = !primary->purged || gtid_set_contains(server->executed, primary->purged);
	return takes_long && is_served && primary->asked == TRI_YES && gtid_set_contains(primary->position, held);
}

/* Hastens a replica that has yet to apply its relay log, while all writes wait for it. STEP_NONE: nothing would help. */
static struct verdict decide_awaited(const struct facts *facts, const struct peer_facts *primary)
{
	struct verdict cut = decide_held_up(&facts->server);
	if (cut.step != STEP_NONE || !should_fetch_again(facts, primary))
		return cut;
	return verdict_target(STEP_FOLLOW, primary->name, "follows %s before it has applied all, because writes wait for a replica",
			      primary->name);
}

/* Only a server that has applied what it received may change its source: MariaDB drops the relay log then, MySQL may. */
static struct verdict decide_attach(const struct config *config, const struct facts *facts, const struct peer_facts *source)
{
	const struct server_facts *server = &facts->server;
	if (server_met_incident(server) || (server->applier_error && facts->fill_asked == TRI_YES))
		return decide_broken(config, facts);
	switch (server_drained(server)) {
	case TRI_UNKNOWN:
		return verdict_step(STEP_WAIT, "what it has received is not known");
	case TRI_YES:
		/* It has acknowledged what comes in until then, and would drop it. */
		if (server->receiver == THREAD_RUNNING && server->replica_on != TRI_NO)
			return verdict_step(STEP_STOP_RECEIVER, "stops receiving, before it follows %s", source->name);
		return verdict_target(STEP_FOLLOW, source->name, "follows %s", source->name);
	case TRI_NO:
		break;
	}
	if (server->applier_error)
		return decide_broken(config, facts);
	/* Nobody counts on what a leaf has received, or one of before, once the record does not, and with a delay it would take long: it is sent
	 * again, if the source still has it. */
	bool counts = server->replica_on != TRI_NO || facts_record(facts)->voters > facts_members(config, facts);
	if ((facts_leaf(facts) || !facts_delays_rightly(facts)) && !counts &&
	    (!source->purged || gtid_set_contains(server->executed, source->purged)))
		return verdict_target(STEP_FOLLOW, source->name, "follows %s", source->name);
	if (server->receiver != THREAD_STOPPED)
		return verdict_step(STEP_STOP_RECEIVER, "replicates from another server than %s", source->name);
	if (server->applier == THREAD_STOPPED)
		return verdict_step(STEP_START_APPLIER, "applies what it has received, before it follows %s", source->name);
	struct verdict hastened = is_awaited_by(config, facts, source) ? decide_awaited(facts, source) : (struct verdict){0};
	bool may_look = facts->patience_over != TRI_YES && facts->deadline_near != TRI_YES;
	if (hastened.step == STEP_FOLLOW || (hastened.step != STEP_NONE && may_look))
		return hastened;
	/* The address waits for a notification, and as long as a monitor runs here Pacemaker may begin none on the primary, which is to go alone. */
	bool held_up = (config->instance.interval_ms || config->instance.notify_type) &&
		       (facts->patience_over == TRI_YES || server_needs_long(server));
	if (facts->deadline_near == TRI_YES || held_up)
		return verdict_because(REASON_REPLICATION_LAG, OCF_DEGRADED, "applies what it has received, before it follows %s",
				       source->name);
	return verdict_step(STEP_WAIT, "applies what it has received, before it follows %s", source->name);
}

/* Of two servers with one number, each takes the other's transactions for its own and skips them. */
struct verdict decide_server_id(const struct facts *facts)
{
	const struct peer_facts *same = facts->site.server_id == facts->server.server_id ? &facts->site : nullptr;
	for (size_t i = 0; i < facts->peer_count; i++)
		if (facts->peers[i].server_id == facts->server.server_id)
			same = &facts->peers[i];
	if (!same || !facts->server.server_id)
		return (struct verdict){0};
	return verdict_because(REASON_DUPLICATE_SERVER_ID, OCF_ERR_ARGS,
			       "server_id %llu is also used by %s: give each node its own in its option file, or none",
			       (unsigned long long)facts->server.server_id, same->name);
}

static struct verdict uuid_refusal(const struct peer_facts *peer)
{
	return verdict_because(REASON_DUPLICATE_SERVER_ID, OCF_ERR_ARGS,
			       "server_uuid %s is also used by %s: remove the copied auto.cnf and start again", peer->uuid, peer->name);
}

struct verdict decide_duplicate(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	array_each (peer, facts->peers, facts->peer_count) {
		if (peer->role == ROLE_UNKNOWN || peer->role == ROLE_RECOVERING ||
		    (!primary && strcmp(peer->name, config->instance.node) > 0))
			continue;
		if (peer->flavour == GTID_FLAVOUR_MYSQL && !str_empty(peer->uuid) && str_equal(peer->uuid, facts->server.uuid))
			return uuid_refusal(peer);
		if (config->replication_address && str_equal(peer->address, config->replication_address) && peer->port == config->port)
			return verdict_because(REASON_DUPLICATE_SERVER_ID, OCF_ERR_ARGS,
					       "replication_address %.128s is also used by %s: give each node its own", peer->address,
					       peer->name);
	}
	return (struct verdict){0};
}

/* Rule 19: takes a node out whose history is not the primary's, although its position fits. STEP_NONE: no difference is seen. */
static struct verdict decide_history(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	const struct difference history = difference_of_history(facts);
	bool has_lasted = history.kind != DIFFERENCE_NONE && !history.may_pass;
	if (has_lasted && primary != &facts->site && !facts_outdated(facts))
		return verdict_step(STEP_NEW_GENERATION, "%s", history.evidence);
	return decide_difference(config, facts, primary, &history);
}

struct verdict decide_own(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			  const struct gtid_set *held)
{
	const struct difference errant = difference_of_position(facts, primary, held);
	return errant.kind == DIFFERENCE_NONE ? decide_history(config, facts, primary) : decide_difference(config, facts, primary, &errant);
}

struct verdict decide_unsent(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			     const struct gtid_set *held)
{
	const struct difference unsent = difference_of_unsent(facts, primary, held);
	return decide_difference(config, facts, primary, &unsent);
}

struct verdict decide_drift(const struct config *config, const struct facts *facts, const struct peer_facts *primary)
{
	return facts->drift ? give_up(config, facts, primary, facts->drift) : (struct verdict){0};
}

struct verdict decide_join(const struct config *config, const struct facts *facts, const struct peer_facts *primary,
			   const struct peer_facts *source)
{
	const struct server_facts *server = &facts->server;
	struct verdict same = decide_server_id(facts);
	if (same.step == STEP_NONE)
		same = decide_duplicate(config, facts, primary);
	if (same.step == STEP_NONE)
		same = decide_same_database(config, facts, primary);
	if (same.step != STEP_NONE)
		return same;
	if (facts->filling == TRI_YES) {
		_cleanup_free_ char *why = str_printf("incomplete copy: it is provisioned again from the primary %s", primary->name);
		return provision(config, facts, primary, why);
	}
	_cleanup_gtid_ struct gtid_set *held = server_held(server);
	if (!held)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED,
				       "its own position is not known, so it cannot be compared with the primary %s", primary->name);
	if (primary != &facts->site && facts_outdated(facts))
		return server->has_source == TRI_YES && server->receiver != THREAD_STOPPED
			   ? verdict_step(STEP_STOP_RECEIVER, "%s", why_outdated(facts))
			   : give_up(config, facts, primary, why_outdated(facts));
	if (gtid_set_empty(held))
		return decide_empty(config, facts, primary);
	/* It has not come to the new primary itself, and may hold what that one lacks. */
	if (source != primary && source->promised < primary->epoch)
		return verdict_because(REASON_WAITS_FOR_PRIMARY, OCF_SUCCESS, "waits until %s follows %s", source->name, primary->name);
	if (primary->asked == TRI_UNKNOWN || source->asked == TRI_UNKNOWN)
		return verdict_look(LOOK_PRIMARY);
	if (primary->asked == TRI_NO || !primary->position)
		return cannot_ask(primary);
	if (source != primary && !source_serves(facts, source, held))
		source = primary;
	if (follows(facts, primary, source))
		return verdict_done(OCF_SUCCESS, "%s", "");
	if (!str_empty(server->uuid) && str_equal(server->uuid, primary->uuid))
		return uuid_refusal(primary);
	struct verdict own = decide_own(config, facts, primary, held);
	if (own.step != STEP_NONE)
		return own;
	/* A leaf whose source is the same in the new epoch has only to promise that. */
	if (facts_leaf(facts) && replicates_from(facts, source) && facts_delays_rightly(facts))
		return verdict_target(STEP_FOLLOW, source->name, "goes on with %s", source->name);
	const struct difference purged = difference_of_purged(facts, source, held);
	if (purged.kind == DIFFERENCE_NONE)
		return decide_attach(config, facts, source);
	/* Nothing of this node's own is given away for it. */
	if (primary == &facts->site && config->provision == PROVISION_AUTO)
		return decide_replace(config, facts, primary, STATE_DIVERGED, purged.evidence);
	return give_up(config, facts, primary, purged.evidence);
}
