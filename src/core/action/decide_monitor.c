/* Monitor: what the server is, said in one code and one sentence. It mends what is its own to keep (a replica is closed, semi-sync is on,
 * a replica follows the primary) and changes no role. A probe mends nothing. */
#include <string.h>

#include "base/error.h"
#include "base/str.h"
#include "core/action/decide.h"
#include "core/action/decide_demote.h"
#include "core/action/decide_primary.h"
#include "core/action/decide_start.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/election/decide_record.h"
#include "core/election/decide_score.h"
#include "core/facts/facts.h"
#include "core/facts/generation.h"
#include "core/facts/ownership.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/facts/votes.h"
#include "core/facts/witness.h"
#include "core/health/decide_drain.h"
#include "core/health/decide_grey.h"
#include "core/replica/decide_binlogs.h"
#include "core/replica/decide_follow.h"
#include "core/replica/decide_join.h"

#define ENDS_MS 10000 /* a killed process whose disk is slow */

static bool is_primary(const struct facts *facts)
{
	return facts->local_role == ROLE_PRIMARY;
}

static struct verdict decide_monitor_dead(const struct config *config, const struct facts *facts)
{
	if (facts->worker == TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	/* The primary may be about to go on alone, and Pacemaker's next action here may be seconds away. */
	if (config->instance.interval_ms && config->instance.clustered && !is_primary(facts) && facts->patience_over != TRI_YES) {
		struct verdict linger = facts->published == TRI_NO ? verdict_step(STEP_PUBLISH, "%s", "") : decide_linger(config, facts);
		if (linger.step != STEP_DONE)
			return linger;
	}
	if (config->instance.interval_ms && facts->stranger) {
		struct verdict stranger = decide_stranger(config, facts);
		stranger.code = is_primary(facts) ? OCF_FAILED_PROMOTED : OCF_NOT_RUNNING;
		return stranger;
	}
	if (config->instance.interval_ms && facts->killed_ms)
		return verdict_because(REASON_KILLED_AT_DEMOTION, OCF_NOT_RUNNING, "%s%s" KILLED_TO_CLOSE,
				       str_empty(facts->killed_for) ? "" : facts->killed_for, str_empty(facts->killed_for) ? "" : "; ");
	if (config->instance.interval_ms && is_primary(facts))
		return verdict_because(REASON_SERVER_GONE, OCF_FAILED_PROMOTED, "the server process has exited; see %s", config->log);
	if (config->instance.interval_ms)
		return verdict_because(REASON_SERVER_GONE, OCF_NOT_RUNNING, "the server process has exited; see %s", config->log);
	return verdict_done(OCF_NOT_RUNNING, "%s", "");
}

/* After a demotion the others elect first: for a failure Pacemaker would stop it before that, and fence the node. */
static struct verdict decide_monitor_killed(const struct facts *facts)
{
	struct verdict disk = decide_disk(facts, OCF_DEGRADED);
	if (facts->worker == TRI_YES || (facts->killed_ms && facts->killed_ms < ENDS_MS))
		return disk.step != STEP_NONE ? disk : verdict_because(REASON_SERVER_NOT_ENDING, OCF_DEGRADED, "%s", KILLED_NOT_ENDED);
	/* It has only just crashed, and is still giving its memory back. */
	if (!facts->killed_ms && disk.step == STEP_NONE)
		return verdict_because(REASON_SERVER_GONE, is_primary(facts) ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC,
				       "the server process was killed, and is exiting");
	return verdict_because(REASON_SERVER_NOT_ENDING, is_primary(facts) && !facts->killed_ms ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC,
			       "%s", KILLED_NOT_ENDED);
}

static bool follows_the_primary(const struct config *config, const struct facts *facts)
{
	const struct peer_facts *primary = facts_primary(facts), *source = facts_source(config, facts);
	/* A node that was demoted keeps its replicas, although the primary is outside of the cluster now. */
	if (!primary)
		return !facts->site.name || facts->peers_known != TRI_YES || facts_on_site(facts);
	return facts_delays_rightly(facts) && facts->promised == primary->epoch && source_is(&facts->server, source);
}

/* Where packets are dropped the server has no error for a long time. */
static struct verdict say_unconnected(const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	if (facts->source_set != TRI_YES && !server->receiver_error && server->receiver == THREAD_CONNECTING && server->source_host)
		return verdict_because(REASON_NOT_CONNECTED, OCF_DEGRADED,
				       "not connected to the primary: port %llu of %.128s does not answer. Check the firewalls",
				       (unsigned long long)server->source_port, server->source_host);
	return verdict_because(server->receiver_denied == TRI_YES ? REASON_REPLICATION_DENIED : REASON_NOT_CONNECTED, OCF_DEGRADED,
			       "not connected to the primary: %.400s", server->receiver_error ? server->receiver_error : "connecting");
}

/* Whether this monitor compares the replica with its primary. One that has diverged stays so until it is seen to be well: its word and its
 * score would come and go. */
static bool comparison_is_due(const struct facts *facts)
{
	return facts->published == TRI_NO || facts->diverged_before == TRI_YES || facts->written_here == TRI_YES || facts->amnesia;
}

static struct verdict decide_monitor_replica(const struct config *config, const struct facts *facts)
{
	const struct server_facts *server = &facts->server;
	if (facts->worker == TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	if (server->writable == TRI_UNKNOWN)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED, "whether clients can write is not known");
	if (facts->local_role != ROLE_REPLICA)
		return verdict_because(REASON_NOT_KNOWN, OCF_ERR_GENERIC, "its role is not known: its state file cannot be read");
	if (server->writable == TRI_NO && server->agent_writable == TRI_YES)
		return verdict_step(STEP_CLOSE_WRITES, "a replica must be read-only for administrators, too");
	if (server->writable == TRI_YES)
		return verdict_step(STEP_CLOSE_WRITES, "a replica must not be writable: somebody has switched read_only off");
	struct verdict cut = decide_sessions_left(facts);
	/* MariaDB logs the DROP of a killed session's temporary tables, which would wait for a replica for ever. */
	if (cut.step != STEP_NONE && server->source_on == TRI_YES && gtid_set_flavour(server->executed) == GTID_FLAVOUR_MARIADB)
		return verdict_step(STEP_SEMISYNC_SOURCE_OFF, "%s", "");
	if (cut.step != STEP_NONE)
		return cut;
	struct verdict disk = decide_disk(facts, OCF_DEGRADED);
	/* The question about replication waits for a slow one, too: what was not seen is not to be mended. */
	if (disk.step == STEP_NONE && server->has_source == TRI_UNKNOWN)
		disk = decide_disk_slow(facts, OCF_DEGRADED);
	if (disk.step != STEP_NONE)
		return disk;
	if (config->manage_events && server->scheduler == TRI_YES && facts->patience_over != TRI_YES)
		return verdict_step(STEP_STOP_SCHEDULER, "events run on the primary only");
	if (!ownership_admits(facts))
		return decide_foreign(config, facts, facts_primary(facts));
	if (facts_lone(config) || !config->instance.clustered)
		return verdict_done(OCF_SUCCESS, "%s", "");
	/* A server without any transaction says to the others whether it has data all the same. */
	if (server->user_data == TRI_UNKNOWN && gtid_set_empty(server->executed))
		return verdict_look(LOOK_USER_DATA);
	if (facts_acknowledges(config, facts) == TRI_UNKNOWN && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_PEERS);
	/* An election would wait for what a late voter has not applied: the delay goes first. */
	if (facts_acknowledging_wrongly(config, facts) && (facts->source || facts_delays_rightly(facts)))
		return verdict_step(STEP_SEMISYNC_REPLICA,
				    facts_on_site(facts) && !facts_adopts(facts) ? "a replica of the other site acknowledges nothing"
				    : !facts->source				 ? "semi-sync was switched off on this replica"
				    : server->replica_on == TRI_YES
					? "a non-voting replica acknowledges nothing"
					: "too few other replicas acknowledge, and the epoch record still counts this non-voting replica");
	if (facts->rewrite > REWRITE_NONE && server->receiver == THREAD_RUNNING && !facts_on_site(facts))
		return verdict_step(STEP_NEW_GENERATION, "%s", rewrite_cause(facts->rewrite));
	if (facts_outdated(facts) && (facts->peers_known != TRI_YES || facts_primary(facts))) {
		struct verdict join = decide_follow(config, facts);
		return join.step == STEP_DONE ? verdict_as(OCF_DEGRADED, join) : join;
	}
	/* Also after an error: the others would wait for ever to end. */
	if (facts->grey.tangled == TRI_YES)
		return verdict_step(STEP_UNTANGLE, "its applier threads are deadlocked");
	/* An applier that has come to the torn end of an old relay log has applied all that is there: it may follow. */
	if (server->applier_error && !(server->receiver == THREAD_STOPPED && server_drained(server) == TRI_YES))
		return decide_broken(config, facts);
	/* Now and then, whether it is the primary that it receives from; and as long as its record binds it to a primary that is alone. */
	bool unsettled =
	    facts->record.mode == RECORD_ALONE || facts->record.mode == RECORD_UNMARKED || witness_is_unrecorded(config, facts);
	bool compared = comparison_is_due(facts);
	if ((compared || unsettled) && facts->peers_known != TRI_YES)
		return facts->patience_over == TRI_YES ? verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED, "%s", ATTRIBUTES_UNREADABLE)
						       : verdict_look(LOOK_PEERS);
	/* Its marks say whether the record still binds it: see facts_bound(). */
	if (facts->peers_known == TRI_YES && !facts_primary(facts) && facts_bound(config, facts) && server->data_epoch_known != TRI_YES &&
	    facts->patience_over != TRI_YES)
		return verdict_look(LOOK_MARK);
	bool follows = server->receiver == THREAD_RUNNING && server->applier == THREAD_RUNNING && follows_the_primary(config, facts);
	/* Now and then: MySQL replicates on, whatever it holds beside that. */
	if (follows && compared) {
		struct verdict errant = decide_errant(config, facts);
		if (errant.step != STEP_NONE)
			return errant;
	}
	/* The copy has proved itself. */
	bool replaced = follows && facts->aside == TRI_YES && facts->filling == TRI_NO && !config->keep_old_data;
	if (replaced && server->lagging == TRI_NO)
		return verdict_step(STEP_DROP_ASIDE, "the node is in sync, and no longer needs its old data");
	if (replaced && facts->crowded == TRI_YES)
		return verdict_step(STEP_DROP_ASIDE, "the node replicates without its old data, and its disk is nearly full");
	struct verdict grey = decide_grey_replica(facts);
	/* Its lock has been named before: whoever has asked for a switchover waits for the answer. */
	if (follows && grey.step != STEP_NONE && !(facts->switchover_refused && facts_replica_locked(facts)))
		return grey;
	_cleanup_free_ char *delay = failover_delay_text(facts);
	if (follows && server->lagging == TRI_YES)
		return verdict_because(REASON_REPLICATION_LAG, OCF_DEGRADED, "catching up: replication lag is %llu s%s%s",
				       (unsigned long long)server->lag_s, delay ? "; " : "", delay ? delay : "");
	if (follows && server->filter)
		return verdict_because(REASON_REPLICATION_FILTER, OCF_DEGRADED, "%s: %.256s", HAS_A_FILTER, server->filter);
	if (follows && server->delay_s && !facts_leaf(facts))
		return verdict_because(
		    REASON_REPLICA_DELAYED, OCF_DEGRADED,
		    "this voting replica has a replication delay of %llu s, which would hold up a failover. Set the delay to 0",
		    (unsigned long long)server->delay_s);
	if (follows && facts_source_loops(config, facts))
		return verdict_because(REASON_REPLICATION_LOOP, OCF_DEGRADED,
				       "replicates from the primary instead: the node attributes systole-%s-source form a loop with %s",
				       config->instance.resource, facts->source);
	if (follows && facts->kept_voting == TRI_YES)
		return verdict_because(
		    REASON_TOO_FEW_VOTERS, OCF_DEGRADED,
		    "votes, although its node attribute systole-%s-source makes it a non-voting replica: at least two nodes must vote",
		    config->instance.resource);
	if (follows && facts->switchover_refused)
		return verdict_because(REASON_SWITCHOVER_REFUSED, OCF_DEGRADED, "a switchover to this node was refused: %.400s",
				       facts->switchover_refused);
	if (follows)
		return verdict_done(OCF_SUCCESS, "%s", "");
	struct verdict follow = decide_follow(config, facts);
	if (follow.step != STEP_DONE || follow.code != OCF_SUCCESS)
		return follow.step == STEP_DONE ? verdict_as(OCF_DEGRADED, follow) : follow;
	/* Nobody is the primary, and this one will not be: for once the reason is for everybody to see. */
	struct unfit unfit;
	if (!facts_primary(facts) && facts->disconnected_before == TRI_YES && facts->peers_known == TRI_YES &&
	    decide_score(config, facts, &unfit) == SCORE_NONE)
		return unfit.id == REASON_REPLICATION_STOPPED
			   ? decide_broken(config, facts)
			   : verdict_because(REASON_NOT_PROMOTABLE, OCF_DEGRADED, "not to be promoted: %s", unfit.text);
	if (!facts_primary(facts) && facts->disconnected_before == TRI_YES && facts_on_site(facts))
		return verdict_because(REASON_SITE_UNREACHABLE, OCF_DEGRADED, "not connected to %s: %.400s", facts_site_words(facts),
				       server->receiver_error ? server->receiver_error : "connecting");
	if (!facts_primary(facts) && facts->disconnected_before == TRI_YES && facts->site.asked == TRI_NO)
		return verdict_as(OCF_DEGRADED, follow);
	/* A primary that has just died looks like this too, and every change of a result makes Pacemaker calculate anew: it must have lasted. */
	if (facts_primary(facts) && facts->disconnected_before == TRI_YES)
		return say_unconnected(facts);
	return verdict_done(OCF_SUCCESS, "%s", "");
}

static struct verdict decide_monitor_up(const struct config *config, const struct facts *facts)
{
	/* Also a former primary, which is one by the local file until the worker comes to that. */
	if (facts->worker == TRI_YES && config->instance.interval_ms && facts->server.writable != TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	if (facts->server.copy_wanted == TRI_YES && facts->donating == TRI_NO && config->instance.interval_ms)
		return verdict_step(STEP_DONATE, "another node asks for a copy");
	struct verdict v = is_primary(facts) ? decide_monitor_primary(config, facts) : decide_monitor_replica(config, facts);
	/* Rule 8: whatever keeps a replica from acknowledging, the primary may wait for it to store a record. */
	bool hindered = facts->server.receiver != THREAD_RUNNING || facts_disk_ill(facts) || facts->grey.still_ms;
	if (v.step == STEP_DONE && v.code == OCF_DEGRADED && hindered && facts->peers_known == TRI_UNKNOWN &&
	    config->instance.interval_ms && config->instance.clustered) {
		v = verdict_look(LOOK_PEERS);
		v.others = true;
	}
	if (v.step != STEP_DONE || v.code == OCF_FAILED_PROMOTED || v.code == OCF_ERR_GENERIC || facts->worker != TRI_NO ||
	    !ownership_admits(facts))
		return v;
	struct verdict grey = is_primary(facts) ? decide_grey(config, facts) : (struct verdict){0};
	if (grey.step != STEP_NONE && config->instance.interval_ms)
		return grey;
	/* With nothing more urgent to do. */
	if (facts->server.accounts_lapse == TRI_YES && !facts_disk_ill(facts))
		return verdict_step(STEP_KEEP_ACCOUNTS, "one of Systole's accounts is locked, or its password would expire");
	struct verdict binlogs = decide_binlogs(config, facts);
	return binlogs.step == STEP_NONE ? v : binlogs;
}

static struct verdict decide_monitor_state(const struct config *config, const struct facts *facts)
{
	bool primary = is_primary(facts) && config->instance.interval_ms;
	/* Also for a probe: one that is taken for a replica is not demoted when another is promoted. */
	enum ocf_code running = is_primary(facts) && facts->worker != TRI_YES ? OCF_DEGRADED_PROMOTED : OCF_DEGRADED;
	/* Whoever cannot see its server, or has waited for it until there is no more patience, looks at the others all the same: a primary may
	 * wait for this node to store a record. So may a worker's, which is at one step for hours. */
	bool unseen = facts->server.state != SERVER_UP || facts->worker == TRI_YES || facts->patience_over == TRI_YES;
	if (unseen && config->instance.interval_ms && config->instance.clustered && facts->peers_known == TRI_UNKNOWN) {
		struct verdict others = verdict_look(LOOK_PEERS);
		others.others = facts->server.state != SERVER_UP || !is_primary(facts);
		return others;
	}
	/* A replica that waits for its disk goes on by itself; to end it is not possible. */
	struct verdict grey = decide_grey_replica(facts);
	if (grey.step != STEP_NONE && config->instance.interval_ms && facts->server.state != SERVER_DEAD &&
	    facts->server.state != SERVER_UP)
		return grey;
	switch (facts->server.state) {
	case SERVER_DEAD:
		return decide_monitor_dead(config, facts);
	case SERVER_KILLED:
		return decide_monitor_killed(facts);
	case SERVER_UP:
		return decide_monitor_up(config, facts);
	case SERVER_STARTING:
		if (facts->worker == TRI_YES || !config->instance.interval_ms)
			return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is starting or recovering");
		return verdict_because(REASON_SOCKET_MISSING, primary ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC,
				       "the server runs but does not listen on %s: it shuts down, or the file was removed", config->socket);
	case SERVER_BUSY:
		return verdict_because(REASON_SERVER_BUSY, running, "busy: the server is working, but does not answer in time");
	case SERVER_FROZEN:
		return verdict_because(REASON_SERVER_FROZEN, primary ? OCF_FAILED_PROMOTED : OCF_ERR_GENERIC,
				       "the server hangs: it does not answer, and uses neither CPU nor disk");
	case SERVER_UNKNOWN:
		break;
	}
	return verdict_because(facts->server.denied == TRI_YES ? REASON_ADMINISTRATION_DENIED : REASON_NOT_KNOWN, running,
			       "the state of the server is not known");
}

/* What it took alone the others may have by now, and its next monitor would say so: until the record does, nobody else is promoted. */
struct verdict decide_leave(const struct config *config, const struct facts *facts)
{
	const struct record *record = facts_record(facts);
	bool primary = is_primary(facts);
	bool tries = facts->patience_over != TRI_YES || (primary && facts->server.source_on == TRI_YES);
	if (record->mode != RECORD_ALONE || config->durability != DURABILITY_ADAPTIVE || facts_lone(config) || !tries)
		return verdict_done(OCF_SUCCESS, "%s", "");
	if (primary)
		return facts->server.writable == TRI_YES ? decide_monitor_primary(config, facts) : verdict_done(OCF_SUCCESS, "%s", "");
	if (facts->peers_known != TRI_YES)
		return verdict_look(LOOK_PEERS);
	const struct peer_facts *other = facts_primary(facts);
	return other && str_equal(other->name, record->primary) && facts_receives(facts)
		   ? verdict_step(STEP_WAIT, "%s has yet to confirm that its unreplicated writes have reached other nodes", other->name)
		   : verdict_done(OCF_SUCCESS, "%s", "");
}

/* Whether the primary, or at a standby site the other site, has told its position. */
static bool primary_has_answered(const struct facts *facts)
{
	const struct peer_facts *primary = facts_primary(facts) || !facts_on_site(facts) ? facts_primary(facts) : &facts->site;
	return primary && primary->asked == TRI_YES && primary->position;
}

#define DIVERGED "diverged: "

/* Says that a diverged replica is not rebuilt. cause: the rest of a rebuild's sentence, of which the last clause is left out; or "". */
static struct verdict say_kept(const char *cause)
{
	const char *end = strstr(cause, "; this node is rebuilt");
	return verdict_remedy(verdict_because(REASON_DIVERGED_KEPT, OCF_DEGRADED, DIVERGED "%.*skept while the resource is unmanaged",
					      end ? (int)(end - cause) + 2 : 0, cause),
			      "To rebuild this node, manage the resource");
}

/* Judges an unmanaged replica, which does not get the step `withheld`. That step may hide an applier's error or an errant transaction, so
 * both are looked for. A divergence stays until the primary has answered, and no difference is left. */
static struct verdict decide_unmanaged_replica(const struct config *config, const struct facts *facts, const struct verdict *withheld)
{
	const struct server_facts *server = &facts->server;
	bool up = server->state == SERVER_UP && !facts_lone(config);
	bool compared = up && (comparison_is_due(facts) || facts->diverged_twice == TRI_YES);
	/* Without its source, its score depends on the others. */
	if ((compared || (up && !facts_receives(facts))) && facts->peers_known != TRI_YES && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_PEERS);
	struct verdict found = {0};
	if (withheld->step == STEP_PROVISION)
		found = *withheld;
	else if (up && server->applier_error)
		found = decide_broken(config, facts);
	else if (compared)
		found = decide_errant(config, facts);
	if (found.step == STEP_DONE || found.step == STEP_LOOK || found.condition == CONDITION_DIFFERS)
		return found;
	if (found.step == STEP_PROVISION && str_starts(found.reason, DIVERGED))
		return say_kept(found.reason + strlen(DIVERGED));
	if (server->applier_error)
		return say_broken(facts);
	if (found.step == STEP_NEW_GENERATION || (facts->diverged_before == TRI_YES && !primary_has_answered(facts)))
		return say_kept("");
	return verdict_done(OCF_SUCCESS, "%s", "");
}

/* A probe only finds out: in maintenance mode Pacemaker sends them, too. And what an administrator has taken into his own hands is his. That
 * nobody knows whether he has is no reason to leave a replica open. */
struct verdict decide_monitor(const struct config *config, const struct facts *facts)
{
	struct verdict v = decide_monitor_state(config, facts);
	if (v.step == STEP_DONE || v.step == STEP_LOOK || v.step == STEP_PUBLISH)
		return v;
	if (config->instance.interval_ms && config->instance.clustered && facts->managed == TRI_UNKNOWN && facts->patience_over != TRI_YES)
		return verdict_look(LOOK_MANAGED);
	/* To compare once more changes nothing. */
	if (config->instance.interval_ms && (facts->managed != TRI_NO || v.condition == CONDITION_DIFFERS))
		return v;
	if (config->instance.interval_ms && !is_primary(facts))
		return decide_unmanaged_replica(config, facts, &v);
	return verdict_done(is_primary(facts) && facts->server.writable == TRI_YES ? OCF_RUNNING_PROMOTED : OCF_SUCCESS, "%s", "");
}
