/* Monitor: what the server is, said in one code and one sentence. It mends what is its own to keep (a replica is closed, semi-sync is on,
 * a replica follows the primary) and changes no role. A probe mends nothing.
 *
 * For a replica, three things are kept apart: standing_of() judges it, decide_repair() mends it, and standing_message() words the result. */
#include "base/error.h"
#include "base/str.h"
#include "core/action/decide.h"
#include "core/action/decide_primary.h"
#include "core/action/decide_repair.h"
#include "core/action/decide_start.h"
#include "core/action/standing_message.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/election/decide_record.h"
#include "core/facts/facts.h"
#include "core/facts/ownership.h"
#include "core/facts/reason.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/facts/votes.h"
#include "core/health/decide_grey.h"
#include "core/replica/decide_binlogs.h"
#include "core/replica/decide_follow.h"
#include "core/replica/decide_join.h"
#include "core/replica/difference.h"
#include "core/replica/standing.h"

#define ENDS_MS 10000 /* a killed process whose disk is slow */

/* What this monitor may do to the server. */
enum mandate {
	MANDATE_UNKNOWN = 0, /* to find out costs a query of the CIB, which is made only when there is something to repair */
	MANDATE_PROBE,	     /* only to look: Pacemaker sends probes in maintenance mode, too */
	MANDATE_UNMANAGED,   /* only to look: an administrator has taken the server into his own hands */
	MANDATE_REPAIR,
};

static enum mandate mandate_of(const struct config *config, const struct facts *facts)
{
	if (!config->instance.interval_ms)
		return MANDATE_PROBE;
	switch (facts->managed) {
	case TRI_NO:
		return MANDATE_UNMANAGED;
	case TRI_YES:
		return MANDATE_REPAIR;
	case TRI_UNKNOWN:
		break;
	}
	/* That the CIB does not answer is no reason to leave a replica writable. */
	return config->instance.clustered && facts->patience_over != TRI_YES ? MANDATE_UNKNOWN : MANDATE_REPAIR;
}

static bool only_looks(enum mandate mandate)
{
	return mandate == MANDATE_PROBE || mandate == MANDATE_UNMANAGED;
}

static bool is_primary(const struct facts *facts)
{
	return facts->local_role == ROLE_PRIMARY;
}

static struct verdict decide_monitor_dead(const struct config *config, const struct facts *facts, enum mandate mandate)
{
	if (facts->worker == TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	/* The primary may be about to go on alone, and Pacemaker's next action here may be seconds away. */
	if (config->instance.interval_ms && config->instance.clustered && !is_primary(facts) && facts->patience_over != TRI_YES) {
		struct verdict linger = facts->published == TRI_NO ? verdict_step(STEP_PUBLISH, "%s", "") : decide_linger(config, facts);
		bool is_withheld = only_looks(mandate) && linger.step != STEP_PUBLISH && linger.step != STEP_LOOK;
		if (linger.step != STEP_DONE && !is_withheld)
			return linger;
	}
	if (config->instance.interval_ms && facts->stranger) {
		struct verdict stranger = decide_stranger(facts);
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

/* Gathers what the standing of a replica rests on, for a monitor that repairs nothing. STEP_NONE: nothing more can be seen. */
static struct verdict decide_looking(const struct config *config, const struct facts *facts, enum mandate mandate)
{
	const struct server_facts *server = &facts->server;
	bool has_others = config->instance.clustered && !facts_lone(config);
	if (!has_others || decide_disk_of_replica(facts).step != STEP_NONE)
		return (struct verdict){0};
	if (server->user_data == TRI_UNKNOWN && gtid_set_empty(server->executed))
		return verdict_look(LOOK_USER_DATA);
	bool compares = facts_comparison_is_due(facts) || server->applier_error;
	/* The score of a replica without its source depends on the other nodes. */
	if (facts->peers_known != TRI_YES && facts->patience_over != TRI_YES && (compares || !facts_receives(facts)))
		return verdict_look(LOOK_PEERS);
	const struct peer_facts *primary = difference_reference(facts);
	if (compares && primary && primary->asked == TRI_UNKNOWN)
		return verdict_look(LOOK_PRIMARY);
	/* Other actions wait for a probe, so it leaves a difference to the next monitor. */
	const struct difference difference = difference_find(config, facts);
	return difference.may_pass && mandate != MANDATE_PROBE ? decide_compare_again(&difference) : (struct verdict){0};
}

/* After a failed sync, nothing shows which parts of the relay log the disk has, so the replica acknowledges nothing more. A restarted
 * server applies that log and begins a new one. The restart waits until the disk was seen to work. */
static struct verdict decide_failed_sync(const struct facts *facts, enum mandate mandate)
{
	if (mandate == MANDATE_UNKNOWN)
		return verdict_look(LOOK_MANAGED);
	bool restarts = mandate == MANDATE_REPAIR && facts->disk.state == DISK_WRITES;
	return verdict_because(REASON_RELAY_SYNC_FAILED, restarts ? OCF_ERR_GENERIC : OCF_DEGRADED,
			       "a sync of the relay log has failed, so this replica acknowledges no commit until its server is restarted");
}

static struct verdict decide_monitor_replica(const struct config *config, const struct facts *facts, enum mandate mandate)
{
	if (facts->worker == TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	if (facts->server.writable == TRI_UNKNOWN)
		return verdict_because(REASON_NOT_KNOWN, OCF_DEGRADED, "whether clients can write is not known");
	if (facts->local_role != ROLE_REPLICA)
		return verdict_because(REASON_NOT_KNOWN, OCF_ERR_GENERIC, "its role is not known: its state file cannot be read");
	if (facts->server.sync_failed == TRI_YES && !facts_disk_ill(facts))
		return decide_failed_sync(facts, mandate);
	const struct standing standing = standing_of(config, facts);
	const struct verdict next = only_looks(mandate) ? decide_looking(config, facts, mandate) : decide_repair(config, facts, &standing);
	if (next.step != STEP_NONE)
		return next;
	return standing_message(config, facts, &standing, mandate == MANDATE_UNMANAGED);
}

static struct verdict decide_monitor_up(const struct config *config, const struct facts *facts, enum mandate mandate)
{
	/* Also a former primary, which is one by the local file until the worker comes to that. */
	if (facts->worker == TRI_YES && config->instance.interval_ms && facts->server.writable != TRI_YES)
		return verdict_because(REASON_RECOVERING, OCF_DEGRADED, "the server is recovering in the background");
	if (facts->server.copy_wanted == TRI_YES && facts->donating == TRI_NO && !only_looks(mandate))
		return verdict_step(STEP_DONATE, "another node asks for a copy");
	struct verdict v = is_primary(facts) ? decide_monitor_primary(config, facts) : decide_monitor_replica(config, facts, mandate);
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
	if (only_looks(mandate))
		return v;
	/* With nothing more urgent to do. */
	if (facts->server.accounts_lapse == TRI_YES && !facts_disk_ill(facts))
		return verdict_step(STEP_KEEP_ACCOUNTS, "one of Systole's accounts is locked, would expire, or has the wrong REQUIRE");
	struct verdict binlogs = decide_binlogs(config, facts);
	return binlogs.step == STEP_NONE ? v : binlogs;
}

static struct verdict decide_monitor_state(const struct config *config, const struct facts *facts, enum mandate mandate)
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
		return decide_monitor_dead(config, facts, mandate);
	case SERVER_KILLED:
		return decide_monitor_killed(facts);
	case SERVER_UP:
		return decide_monitor_up(config, facts, mandate);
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
	if (record->mode != RECORD_ALONE || config->durability == DURABILITY_ASYNC || facts_lone(config) || !tries)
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

struct verdict decide_monitor(const struct config *config, const struct facts *facts)
{
	enum mandate mandate = mandate_of(config, facts);
	struct verdict v = decide_monitor_state(config, facts, mandate);
	if (v.step == STEP_DONE || v.step == STEP_LOOK || v.step == STEP_PUBLISH)
		return v;
	if (mandate == MANDATE_UNKNOWN)
		return verdict_look(LOOK_MANAGED);
	/* The primary's monitor does not know its mandate, so its steps are withheld here. */
	if (only_looks(mandate) && is_primary(facts))
		return verdict_done(facts->server.writable == TRI_YES ? OCF_RUNNING_PROMOTED : OCF_SUCCESS, "%s", "");
	return v;
}
