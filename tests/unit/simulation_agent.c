/* An action of the agent: what src/run does, done to simulated servers. The decisions are the real ones. */
#include "core/action/decide.h"
#include "core/action/decide_primary.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/config/instance.h"
#include "core/election/decide_record.h"
#include "core/election/decide_round.h"
#include "core/election/decide_score.h"
#include "core/election/decide_switchover.h"
#include "core/election/decide_witness.h"
#include "core/facts/facts.h"
#include "core/facts/generation.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/facts/votes.h"
#include "core/facts/witness.h"
#include "core/replica/decide_follow.h"
#include "core/replica/standing.h"
#include "simulation.h"

/* Ticks from its beginning, as the actions have them with the timeouts of the README. */
static const struct {
	const char *name;
	struct verdict (*decide)(const struct config *config, const struct facts *facts);
	unsigned int look;
	int moment, patience, near, deadline;
} actions[KIND_COUNT] = {
    [START] = {"start", decide_start, LOOK_SERVER, 500, 500, 9000, 10800},
    [STOP] = {"stop", decide_stop, LOOK_SERVER, 500, 500, 9000, 10800},
    [MONITOR] = {"monitor", decide_monitor, LOOK_SERVER, 30, 200, 1500, 1800},
    [PROMOTE] = {"promote", decide_promote, LOOK_SERVER | LOOK_MARK | LOOK_PEERS | LOOK_QUORUM, 100, 100, 4500, 5400},
    [LEAVE] = {"pre-demote", decide_leave, LOOK_SERVER, 30, 300, 600, 1800},
    [DEMOTE] = {"demote", decide_demote, LOOK_SERVER, 300, 300, 4500, 5400},
    [ROUND] = {"pre-promote", decide_round, LOOK_SERVER | LOOK_MARK | LOOK_PEERS, 25, 300, 600, 5400},
    [FOLLOW] = {"post-promote", decide_follow, LOOK_SERVER | LOOK_PEERS, 500, 500, 500, 5400},
    [WORKER] = {"worker", decide_start, LOOK_SERVER, 2000, 2000, 8640000, 8640000},
    [LINGER] = {"linger", decide_linger, LOOK_PEERS, 300, 300, 350, 350},
};

void action_begin(struct node *node, enum kind kind, struct node *candidate)
{
	struct action *action = kind == WORKER ? &node->worker : &node->action;
	struct facts *facts = &node->facts;
	*action = (struct action){.kind = kind,
				  .durability = world.durability,
				  .clone_max = node->clone_max,
				  .candidate = candidate,
				  .look = actions[kind].look,
				  .begun = world.now};
	if (kind == MONITOR && node->probe_is_due) {
		trace("%s: probe", node->name);
		action->is_probe = true;
		node->probe_is_due = false;
		node->shown_at = -NEVER / 2; /* it publishes anew */
	}
	if (kind == START)
		facts->witness = is_witness(node) ? TRI_YES : TRI_UNKNOWN;
	if (facts->witness == TRI_YES)
		action->look = LOOK_PEERS;
	if (kind != MONITOR)
		trace("%s: %s%s%s", node->name, actions[kind].name, candidate ? " of " : "", candidate ? candidate->name : "");
	if (kind == WORKER && world.disputes)
		results_are_fetched(node);
	if (kind == WORKER)
		return;
	if (kind == START && record_newer(&world.property, &facts->record))
		facts->record = world.property;
	/* What an action remembers of itself. */
	facts->round_begun = facts->source_set = facts->cut_since_failure = facts->shutdown_sent = TRI_NO;
	facts->marked = facts->reported = TRI_UNKNOWN;
	facts->close_failures = 0;
}

static struct config config_of(struct node *node, const struct action *action)
{
	static char path[] = "/", active[] = "node1 node2 node3 node4 node5";
	struct config config = {.credentials = path, .datadir = path, .log = path, .socket = path};
	config.durability = action->durability;
	config.power_safe = world.power_safe;
	config.provision = world.provision_manual ? PROVISION_MANUAL : PROVISION_AUTO;
	config.instance = (struct instance){.resource = path, .node = node->name, .clustered = true, .notify = true};
	config.instance.clone_max = action->clone_max;
	config.instance.interval_ms = action->kind == MONITOR && !action->is_probe;
	config.instance.notify_promote = action->candidate ? action->candidate->name : nullptr;
	config.instance.notify_active = active;
	return config;
}

/* --- Observe --- */

static uint64_t count(uint64_t transactions)
{
	return (uint64_t)__builtin_popcountll(transactions);
}

/* As src/run/observe/drain.c does. */
static void observe_drain(struct node *node, struct server_facts *server)
{
	static char lock[] = "Waiting for global read lock";
	uint64_t left = count(node->received & ~node->executed), tick_ms = 1000 / SECOND;
	if (!left || node->drain_at < node->action.begun || left < node->least) {
		node->least = left;
		node->least_at = world.now;
	}
	if (!left || node->drain_at < node->action.begun) {
		node->drain_at = world.now;
		node->drained = 0;
	}
	server->still_ms = (uint64_t)(world.now - node->least_at) * tick_ms;
	if (node->drained && world.now - node->drain_at >= SECOND / 4)
		server->left_ms = left * (uint64_t)(world.now - node->drain_at) * tick_ms / (uint64_t)node->drained + 1;
	server->lock_known = TRI_YES;
	server->lock = world.now < node->locked_until ? lock : nullptr;
}

static void observe_server(struct node *node, unsigned int look, struct facts *facts)
{
	struct server_facts *server = &facts->server;
	if (node->hung) {
		*server = (struct server_facts){.state = node->hung, .server_id = server->server_id};
		return;
	}
	server->uuid = server_uuid(node);
	server->flavour = world.flavour;
	/* Other runs keep their seeds. */
	for (int t = 1; (world.asked || world.provision_manual) && node->source && t < world.written; t++)
		if (world.transactions[t].run < 0 && (node->executed & ~node->source->logged) >> t & 1)
			facts->written_here = TRI_YES;
	server->executed = gtids(server_counted(node));
	server->user_data = tri_of(node->executed);
	server->has_source = tri_of(node->source);
	if (node->source) {
		server->received = gtids(node->received);
		server->source_host = node->source->name;
		if (server->receiver == THREAD_RUNNING && !server_reached(node, node->source) && !chance(3))
			server->receiver = THREAD_CONNECTING;
	}
	observe_drain(node, server);
	server->clients = server->ours = server_replicas(node);
	server->waiting = count(node->logged & ~node->executed);
	bool silent = server->waiting && facts->local_role == ROLE_PRIMARY;
	facts->stalled = tri_of(silent && world.now - node->silent_since >= SECOND);
	facts->stuck = tri_of(silent && world.now - node->silent_since >= 5 * SECOND / 2);
	facts->back_failed = tri_of(node->back_failed_at && world.now - node->back_failed_at < 20 * SECOND);
	if (!(look & LOOK_MARK))
		return;
	server->data_epoch = data_epoch(node->executed);
	server->data_epoch_known = TRI_YES;
	if (server->data_epoch > facts->promised)
		facts->promised = server->data_epoch;
}

/* Leaves are known of before the others have been looked at. */
static void observe_peers(struct node *node, const struct action *action, struct facts *facts)
{
	static struct peer_facts peers[NODES_MAX];
	static char primary[] = SOURCE_PRIMARY;
	struct config config = config_of(node, action);
	bool looks = action->look & LOOK_PEERS, looks_for_clean = looks && action->look & LOOK_CLEAN;
	facts->peers = peers;
	facts->peers_known = looks ? TRI_YES : TRI_UNKNOWN;
	facts->nodes_known = looks_for_clean ? TRI_YES : TRI_UNKNOWN;
	facts->source = facts->witness != TRI_YES && node->leaves & 1u << (node - world.nodes) && !facts_indispensable(&config, facts)
			    ? primary
			    : nullptr;
	for (struct node *other = world.nodes; other < world.end; other++) {
		bool seen = looks && other->shown.name && nodes_meet(node, other), leaf = node->leaves & 1u << (other - world.nodes);
		bool witness = action->clone_max > 2 && node->witnesses & 1u << (other - world.nodes);
		if (other == node || (!seen && !leaf && !witness && !looks_for_clean))
			continue;
		struct peer_facts *peer = &peers[facts->peer_count++];
		*peer = seen ? other->shown : (struct peer_facts){.name = other->name};
		peer->source = leaf ? primary : nullptr;
		peer->witness = tri_of(witness);
		bool idle = other->resource == STOPPED && other->absence && other->action.kind != START && other->action.kind != STOP;
		peer->idle = looks_for_clean ? tri_of(idle && nodes_meet(node, other) && !has_left(other)) : TRI_UNKNOWN;
		peer->clean = looks_for_clean ? tri_of((!other->up && world.fencing) || (has_left(other) && other->up)) : TRI_UNKNOWN;
	}
}

/* An election goes by what was known before. */
static void hear_of_leaves(struct node *node, struct action *action)
{
	bool elects = action->kind == ROUND || action->kind == PROMOTE || action->kind == FOLLOW;
	if (!(action->look & LOOK_PEERS) || elects || node->isolated)
		return;
	if (world.also)
		node->clone_max = action->clone_max = instances();
	node->witnesses = world.witnesses;
	node->leaves = leaves_of(world.leaves, action->clone_max);
	node->facts.kept_voting = tri_of(world.leaves & ~node->leaves & 1u << (node - world.nodes));
}

/* It is asked for its position, and the end of this node's log compared with that. */
static void observe_primary(const struct node *node, struct facts *facts)
{
	if (!facts_primary(facts))
		return;
	struct peer_facts *peer = facts_peer(facts, facts_primary(facts)->name);
	const struct node *primary = &world.nodes[peer->server_id - 1];
	peer->asked = tri_of(server_reached(node, primary) && world.now >= primary->refuses_until);
	if (peer->asked != TRI_YES)
		return;
	uint64_t lacked = node->logged & ~primary->executed, first = lacked & -lacked;
	peer->waiting = count(primary->logged & ~primary->executed);
	peer->committing = tri_of(peer->waiting > 0);
	peer->position = gtids(server_counted(primary));
	peer->purged = gtids(0);
	peer->uuid = server_uuid(primary);
	facts->tail = !lacked ? TAIL_NONE : node->logged & primary->executed & -first ? TAIL_OTHER : TAIL_CUT;
	if (is_mariadb())
		facts->tail = gtid_set_contains(peer->position, gtids(node->logged)) ? TAIL_NONE : TAIL_OTHER;
	markers_are_compared(node, peer, facts);
	facts->tail_at = first;
	facts->tail_count = count(lacked);
}

/* As src/run/cluster/publish.c says it. What was reported stays. */
static struct peer_facts state_now(struct node *node, const struct facts *facts)
{
	struct peer_facts state = node->shown;
	bool recovers =
	    facts->server.state != SERVER_UP || facts->worker == TRI_YES || facts->detached == TRI_YES || facts->filling == TRI_YES;
	bool primary = facts->local_role == ROLE_PRIMARY && facts->server.writable == TRI_YES;
	state.name = state.address = node->name;
	state.server_id = facts->server.server_id;
	bool busy = facts->server.state == SERVER_BUSY && facts->local_role == ROLE_PRIMARY;
	state.role = facts->witness == TRI_YES ? ROLE_WITNESS
		     : busy		       ? ROLE_PRIMARY
		     : recovers		       ? ROLE_RECOVERING
		     : primary		       ? ROLE_PRIMARY
		     : facts_leaf(facts)       ? ROLE_LEAF
					       : ROLE_REPLICA;
	state.epoch = state.role == ROLE_PRIMARY ? facts->primary_epoch : 0;
	state.promised = facts->promised;
	state.record =
	    facts->promised && (!facts_leaf(facts) || str_equal(facts->record.primary, node->name)) ? facts->record : (struct record){0};
	state.amnesia = facts->amnesia;
	state.amnesia_epoch = facts->amnesia_epoch;
	state.generation = facts->generation;
	const struct config config = config_of(node, &node->action);
	const struct standing standing = standing_of(&config, facts);
	state.diverged = tri_of(standing_is_diverged(&standing));
	state.worker = tri_of(facts->worker == TRI_YES || facts->detached == TRI_YES);
	state.data = !facts->server.executed ? TRI_UNKNOWN : tri_of(!gtid_set_empty(facts->server.executed));
	state.released = tri_of(facts->released == TRI_YES && facts->record.mode == RECORD_ALONE && witness_count(facts));
	return state;
}

static bool is_published(struct node *node, const struct facts *facts)
{
	const struct peer_facts now = state_now(node, facts), *shown = &node->shown;
	bool fresh = shown->name && world.now - node->shown_at < (node->clone_max > 3 ? 3 : 30) * SECOND;
	return fresh && shown->role == now.role && shown->epoch == now.epoch && shown->promised == now.promised &&
	       shown->data == now.data && shown->diverged == now.diverged && shown->record.epoch == now.record.epoch &&
	       shown->record.version == now.record.version && shown->released == now.released && shown->amnesia == now.amnesia &&
	       shown->amnesia_epoch == now.amnesia_epoch && shown->generation == now.generation;
}

/* Compares what the CIB has of two records, which ends before the waiver. */
static bool records_equal(const struct record *a, const struct record *b)
{
	return !memcmp(a, b, offsetof(struct record, waiver));
}

static struct facts observe(struct node *node, const struct action *action)
{
	struct facts facts = node->facts;
	int since = world.now - action->begun;
	facts.rejoining = tri_of(node->inquorate_at && world.now - node->inquorate_at < REJOIN_MS * SECOND / 1000);
	facts.moment_over = tri_of(since >= actions[action->kind].moment);
	facts.patience_over = tri_of(since >= actions[action->kind].patience);
	facts.deadline_near = tri_of(since >= actions[action->kind].near);
	facts.diverged_twice = tri_of(action->differs_since && world.now - action->differs_since > 3 * SECOND / 2);
	facts.divergence = facts.divergence_noted == TRI_YES ? node->evidence : nullptr;
	if (is_unmanaged())
		facts.managed = action->look & LOOK_MANAGED ? TRI_NO : TRI_UNKNOWN;
	facts.told = tri_of(facts.record.epoch && records_equal(&world.property, &facts.record));
	facts.released = tri_of(facts.record.epoch && records_equal(&node->released, &facts.record));
	facts.killed_ms = node->left_killed ? (uint64_t)(world.now - node->left_killed) * 1000 / SECOND + 1 : 0;
	facts.disconnected_ms = node->disconnected_at ? (uint64_t)(world.now - node->disconnected_at) * 1000 / SECOND : 0;
	facts.copy_due = tri_of(world.now - node->copy_failed_at >= 2 * SECOND << facts.copies_failed);
	facts.detached = tri_of(action->kind == WORKER);
	facts.worker = tri_of(action->kind != WORKER && node->worker.kind);
	facts.server.server_id = (uint64_t)(node - world.nodes) + 1;
	if (action->kind == PROMOTE)
		facts.round_begun = tri_of(node->round && node->round == facts.promised);
	if (facts.server.state == SERVER_UP)
		observe_server(node, action->look, &facts);
	observe_peers(node, action, &facts);
	if (action->look & LOOK_PRIMARY)
		observe_primary(node, &facts);
	if (world.far)
		site_is_observed(node, action->look, &facts);
	if (world.disputes)
		dispute_is_observed(node, &facts);
	majority_is_observed(node, action, &facts);
	amnesia_is_observed(node, &facts);
	if (action->look & LOOK_QUORUM)
		facts.quorum = tri_of(has_quorum(node));
	facts.published = tri_of(is_published(node, &facts));
	if (facts.reported == TRI_YES)
		facts.reported = tri_of(node->shown.report_epoch == facts.promised && node->shown.applied == facts.server.executed &&
					node->shown.held == gtids(server_counted(node) | node->received));
	if (world.lie)
		world.lie(action->kind, &facts);
	return facts;
}

bool switchover_is_refused(struct node *target, const struct node *primary, bool is_chosen)
{
	const struct action action = {
	    .kind = ROUND, .durability = world.durability, .clone_max = target->clone_max, .look = SWITCHOVER_LOOK, .begun = world.now};
	struct config config = config_of(target, &action);
	config.instance.notify_demote = primary->name;
	results_are_fetched(target);
	struct facts facts = observe(target, &action);
	facts.chosen = tri_of(is_chosen);
	const struct verdict verdict = decide_switchover(&config, &facts);
	trace("  %s before a switchover: %s", target->name, verdict.reason);
	return verdict.step == STEP_DONE && verdict.code != OCF_SUCCESS;
}

/* --- Apply --- */

static void publish(struct node *node, const struct facts *facts)
{
	node->shown = state_now(node, facts);
	node->shown_at = world.now;
}

/* With another source, or none, what was received and not applied is gone. */
static void source_set(struct node *node, struct node *source)
{
	uint64_t dropped = node->received & ~node->logged;
	node->source = source;
	node->received = 0;
	node->facts.server.receiver = node->facts.server.applier = source ? THREAD_RUNNING : THREAD_STOPPED;
	node->facts.server.applier_error = node->facts.server.receiver_error = nullptr;
	judge_loss(node, dropped);
}

static void follow(struct node *node, struct node *source, const struct facts *facts)
{
	const struct peer_facts *peer = facts_find(facts, source->name);
	if (peer->role == ROLE_PRIMARY && peer->epoch > node->facts.promised)
		node->facts.promised = peer->epoch;
	if (world.far)
		node->facts.server.replica_on = tri_of(source != world.far);
	if (node->facts.server.replica_on == TRI_YES && node->received & ~node->logged)
		amnesia_begins(node, AMNESIA_POWER, node->facts.promised);
	node->facts.source_set = TRI_YES;
	node->facts.server.source_on = TRI_NO;
	server_commit(node);
	source_set(node, source);
}

/* All from the first one on. */
static void log_cut(struct node *node, uint64_t first)
{
	uint64_t cut = node->logged & -first;
	node->logged &= ~cut;
	node->executed &= ~cut;
	judge_loss(node, cut);
}

static void copy_begin(struct node *node, struct action *action, struct node *donor)
{
	if (world.also && node->facts.filling != TRI_YES && node->logged) {
		node->aside |= node->logged | node->received;
		node->facts.aside = TRI_YES;
	}
	source_set(node, nullptr);
	log_cut(node, 1);
	rows_are_replaced(node, nullptr);
	node->facts.filling = TRI_YES;
	node->facts.generation = 0;
	node->facts.divergence_noted = TRI_NO;
	action->donor = donor;
	action->busy = world.now + 50 + below(300);
}

/* After the fourth failure in a row somebody asks for each further copy. */
static void copy_end(struct node *node, const struct node *donor)
{
	bool breaks = world.settled == NEVER && chance(3);
	if (breaks || !server_reached(node, donor) || node->facts.server.state != SERVER_UP || node->hung) {
		node->facts.copies_failed += node->facts.copies_failed < 4;
		node->copy_failed_at = world.now;
		return;
	}
	node->logged = node->executed = donor->executed;
	rows_are_replaced(node, donor);
	node->facts.filling = TRI_NO;
	node->facts.copies_failed = 0;
}

/* What others read that begin to have an instance. A partition that is fenced takes its CIB with it. */
static void property_set(const struct node *node)
{
	if (!node->isolated && record_newer(&node->facts.record, &world.property))
		world.property = node->facts.record;
	world.property.waiver = WAIVER_NONE;
	world.property.growth = GROWTH_NONE;
}

static void property_renew(const struct node *node)
{
	const struct record *record = &node->facts.record;
	if (record->epoch && record->epoch == node->facts.primary_epoch && node->facts.local_role == ROLE_PRIMARY)
		property_set(node);
}

/* It waits behind commits that wait, and gives up. */
static void writes_close(struct node *node)
{
	if (node->logged == node->executed) {
		node->facts.server.writable = node->facts.server.agent_writable = TRI_NO;
		return;
	}
	node->action.busy = world.now + SECOND;
	node->facts.close_failures++;
	node->facts.cut_since_failure = TRI_NO;
}

static void writes_open(struct node *node, const struct verdict *verdict)
{
	if (verdict->record.epoch && record_newer(&node->facts.record, &verdict->record))
		return;
	node->facts.local_role = ROLE_PRIMARY;
	node->known_errant = 0;
	node->facts.same_boot = TRI_YES;
	node->facts.primary_epoch = verdict->number;
	if (verdict->record.epoch)
		node->facts.record = verdict->record;
	judge_record(&verdict->record);
	if (node->clone_max == 1)
		property_set(node);
	if (chance(40) && !world.trying) {
		action_kill(node);
		return;
	}
	node->facts.server.writable = node->facts.server.agent_writable = TRI_YES;
	judge_opening(node);
}

static void mark_begin(struct node *node, const struct facts *facts, const struct verdict *verdict)
{
	const struct config config = config_of(node, &node->action);
	struct transaction marker = {.mark = verdict->number};
	if (!*verdict->reason)
		marker_is_prepared(node, &config, facts, &marker);
	bool heard = server_replicas(node) >= node->facts.server.wait_count;
	node->facts.server.agent_writable = TRI_YES;
	node->facts.marked = TRI_NO;
	node->action.unheard = node->facts.server.source_on != TRI_YES;
	node->action.mark = world.written < TRANSACTIONS_MAX ? 1ull << world.written : 1;
	node->action.busy = world.now + (heard ? 2 * SECOND : SECOND / 6);
	server_write(node, &marker);
}

static void mark_end(struct node *node, uint64_t mark)
{
	bool acknowledged = node->executed & mark && world.transactions[__builtin_ctzll(mark)].run == node->run;
	node->facts.marked = tri_of(acknowledged && !node->action.unheard);
	if (!acknowledged && node->facts.local_role == ROLE_PRIMARY)
		node->back_failed_at = world.now;
}

static void promise(struct node *node, uint64_t epoch, struct node *candidate)
{
	node->facts.promised = epoch;
	if (chance(60) && !world.trying) {
		if (node->facts.witness == TRI_YES && node->worker.kind)
			node->worker = (struct action){0};
		else
			action_kill(node);
		return;
	}
	node->facts.round_begun = TRI_YES;
	node->facts.reported = TRI_UNKNOWN;
	node->shown.name = node->name;
	node->shown.report_epoch = epoch;
	node->shown.report_candidate = candidate->name;
	node->shown.held = node->shown.applied = nullptr;
	if (candidate == node)
		node->round = epoch;
	if (node->facts.witness == TRI_YES)
		node->shown.record = node->facts.record;
}

static void report(struct node *node, const struct facts *facts)
{
	struct peer_facts *shown = &node->shown;
	shown->held = gtids(server_counted(node) | node->received);
	shown->applied = facts->server.executed;
	shown->data_epoch = facts->server.data_epoch;
	shown->data_epoch_known = TRI_YES;
	shown->broken = tri_of(facts->server.applier_error);
	shown->reluctant =
	    tri_of(facts->preference == PREFERENCE_NEVER || facts->preference == PREFERENCE_AVOID || facts->promotions_failed);
	if (record_newer(&facts->record, &shown->record))
		shown->record = facts->record;
	node->facts.reported = TRI_YES;
}

static void record_keep(struct node *node, struct facts facts, const struct record *record)
{
	if (record_newer(record, &node->facts.record))
		node->facts.record = *record;
	if (node->clone_max == 1)
		property_set(node);
	facts.record = node->facts.record;
	publish(node, &facts);
}

/* After a failed start, Pacemaker stops the instance and leaves it stopped. A worker only ends. */
static void launch_fails(struct node *node, struct action *action)
{
	trace("the server of %s does not start", node->name);
	if (action->kind == START) {
		node->resource = UNPROMOTED;
		node->absence = KEPT_DOWN;
	}
	*action = (struct action){0};
}

static struct node *node_named(const char *name)
{
	if (world.far && str_equal(name, world.far->name))
		return world.far;
	return *name ? &world.nodes[name[4] - '1'] : nullptr;
}

static void apply(struct node *node, struct action *action, const struct facts *facts, const struct verdict *verdict)
{
	struct server_facts *server = &node->facts.server;
	struct node *target = node_named(verdict->target);
	struct config config;
	switch (verdict->step) {
	case STEP_WAIT:
		break;
	case STEP_LOOK:
		action->look |= verdict->look;
		break;
	case STEP_INITIALISE:
		node->facts.datadir_empty = TRI_NO;
		break;
	case STEP_LAUNCH:
	case STEP_LAUNCH_BEHIND:
		if (node->repaired_at) {
			launch_fails(node, action);
			break;
		}
		if (verdict->step == STEP_LAUNCH_BEHIND && is_mariadb())
			mariadb_truncate(node);
		if (facts->local_role == ROLE_PRIMARY && facts_primary(facts) && world.opened != node)
			fault_at_rejoin();
		server_launch(node);
		action->busy = world.now + 50 + below(200);
		break;
	case STEP_CUT_TAIL:
		log_cut(node, verdict->number);
		break;
	case STEP_SHUTDOWN:
		node->facts.shutdown_sent = TRI_YES;
		if (node->hung)
			break;
		action->busy = world.now + 5 + below(100);
		node->flushed = node->executed;
		server_die(node);
		break;
	case STEP_KILL_SERVER:
		/* Some wait for their disk; a number of a run's own stream would change all of it. */
		if (node->hung && world.now % 3)
			server_is_killed(node);
		else
			server_die(node);
		break;
	case STEP_KILL_WORKER:
		node->worker = (struct action){0};
		break;
	case STEP_DEFER:
		action_begin(node, WORKER, nullptr);
		break;
	case STEP_PROVISION:
		if (action->kind == WORKER && target && world.disputes)
			judge_rebuild(node, target, facts);
		if (action->kind != WORKER)
			action_begin(node, WORKER, nullptr);
		else if (target)
			copy_begin(node, action, target);
		else
			node->facts.filling = TRI_NO;
		break;
	case STEP_STOP_RECEIVER:
		server->receiver = THREAD_STOPPED;
		break;
	case STEP_START_APPLIER:
		server->applier = THREAD_RUNNING;
		break;
	case STEP_CUT_HOLDERS:
		node->locked_until = 0;
		break;
	case STEP_FOLLOW:
		follow(node, target, facts);
		break;
	case STEP_FORGET_SOURCE:
		source_set(node, nullptr);
		break;
	case STEP_SEMISYNC_REPLICA:
		config = config_of(node, action);
		server->replica_on = tri_of(facts_acknowledges(&config, facts) != TRI_NO);
		break;
	case STEP_SEMISYNC_SOURCE:
		node->by_hand = 0;
		server->source_on = TRI_YES;
		server->wait_count = verdict->number;
		break;
	case STEP_RELEASE_COMMITS:
	case STEP_SEMISYNC_SOURCE_OFF:
		if (verdict->step == STEP_RELEASE_COMMITS && facts->stuck == TRI_YES)
			node->back_failed_at = world.now;
		node->by_hand = 0;
		if (verdict->step == STEP_RELEASE_COMMITS)
			node->released = node->facts.record;
		server->source_on = TRI_NO;
		server_commit(node);
		break;
	case STEP_FREE_COPY:
		copy_is_freed(node);
		break;
	case STEP_CLOSE_WRITES:
		writes_close(node);
		break;
	case STEP_FORGET_ROLE:
		node->facts.local_role = ROLE_REPLICA;
		node->round = 0;
		break;
	case STEP_MARK:
		mark_begin(node, facts, verdict);
		break;
	case STEP_OPEN_WRITES:
		writes_open(node, verdict);
		break;
	case STEP_PROMISE:
		promise(node, verdict->number, node->facts.witness == TRI_YES ? target : node->action.candidate);
		break;
	case STEP_REPORT:
		report(node, facts);
		break;
	case STEP_PUBLISH:
		publish(node, facts);
		break;
	case STEP_RECORD:
		if (facts->local_role == ROLE_PRIMARY && verdict->record.epoch == facts->primary_epoch)
			judge_record(&verdict->record);
		record_keep(node, *facts, &verdict->record);
		break;
	case STEP_DROP_ASIDE:
		node->facts.aside = TRI_NO;
		node->aside = 0;
		break;
	case STEP_TELL:
		property_set(node);
		break;
	case STEP_SYNCED:
		node->facts.synced = TRI_YES;
		if (verdict->number > node->facts.promised)
			node->facts.promised = verdict->number;
		break;
	case STEP_NEW_GENERATION:
		node->facts.generation = GENERATION_SPOILT;
		break;
	case STEP_NONE:
	case STEP_DONE:
	case STEP_SET_ASIDE:
	case STEP_PLACE_COPY:
	case STEP_COPY_POSITION:
	case STEP_DONATE:
	case STEP_HOLD_BINLOGS:
	case STEP_EXPIRE_BINLOGS:
	case STEP_PURGE_BINLOGS:
	case STEP_CUT_OUTSIDERS:
	case STEP_KEEP_ACCOUNTS:
	case STEP_KEEP_IDENTITY:
	case STEP_STOP_SCHEDULER:
	case STEP_UNTANGLE:
	case STEP_KILL_SESSIONS:
	case STEP_SYSVARS_PRIMARY:
	case STEP_SYSVARS_REPLICA:
	case STEP_BOOTSTRAP:
	case STEP_COUNT:
		violated("%s: nothing here is a reason to %s: %s", node->name, step_name(verdict->step), verdict->reason);
	}
}

/* --- The loop --- */

/* With the step before. */
static bool is_busy(struct node *node, struct action *action)
{
	if (world.now < action->busy && !(action->mark & node->executed))
		return true;
	if (action->donor && copy_waits(action))
		return true;
	if (action->mark)
		mark_end(node, action->mark);
	if (action->donor)
		copy_end(node, action->donor);
	action->busy = 0;
	action->mark = 0;
	action->donor = nullptr;
	return false;
}

static void score_set(struct node *node, int score, const char *reason)
{
	if (score != node->score)
		trace("  %s: score %d%s%s", node->name, score, *reason ? " | " : "", reason);
	node->score = score;
	snprintf(node->unfit, sizeof(node->unfit), "%s", reason);
}

/* As src/run/replication/acknowledgement.c does. */
static void acknowledgements_repeat(struct node *node, const struct facts *facts)
{
	node->acks_lost = false;
	for (size_t i = 0; is_mariadb() && i < facts->peer_count; i++) {
		const struct node *peer = &world.nodes[facts->peers[i].name[4] - '1'];
		if (!peer_may_acknowledge(facts, &facts->peers[i]) || !server_reached(node, peer) ||
		    peer->facts.server.replica_on != TRI_YES || peer->facts.server.receiver != THREAD_RUNNING ||
		    !gtid_set_contains(gtids(peer->executed), gtids(node->logged)))
			continue;
		trace("  %s acknowledges for %s", node->name, peer->name);
		server_hears(node, peer);
		server_commit(node);
	}
}

/* Tells whether a voter skips the notification after the promotion, as src/run/action/notify.c does. */
static bool is_settled(const struct config *config, const struct facts *facts)
{
	const struct peer_facts *candidate = facts_find(facts, config->instance.notify_promote);
	return round_settled(config, facts) && candidate && !promotion_may_bind(config, facts, candidate->name, candidate->data_epoch);
}

/* What follows the loop in src/run/action/actions.c. */
static void action_end(struct node *node, struct action *action, const struct config *config, const struct facts *facts, enum ocf_code code)
{
	enum kind kind = action->kind;
	bool well = code == OCF_SUCCESS;
	struct unfit unfit = {0};
	*action = (struct action){0};
	if (kind == STOP)
		node->shown.report_epoch = 0;
	bool disconnected = facts->server.state == SERVER_UP && facts->local_role == ROLE_REPLICA && !facts_receives(facts);
	if (kind == MONITOR && (!disconnected || !node->disconnected_at))
		node->disconnected_at = disconnected ? world.now : 0;
	if (kind == STOP || (kind == MONITOR && facts->published != TRI_YES))
		publish(node, facts);
	if (kind == MONITOR)
		property_renew(node);
	if (kind == MONITOR && world.disputes)
		comparison_is_tended(node);
	if (kind == MONITOR && facts->alone_asked != TRI_UNKNOWN)
		node->asked_under = (struct record){0};
	if (kind == WORKER && well) {
		struct facts ended = *facts;
		ended.detached = TRI_NO;
		publish(node, &ended);
	}
	if (kind == PROMOTE || kind == STOP)
		node->round = 0;
	bool gives_way = kind == ROUND && round_gives_way(config, facts);
	bool steps_back = gives_way || (kind == ROUND && round_awaits_last_primary(config, facts));
	if (kind == ROUND)
		node->gives_way = steps_back || round_is_premature(config, facts, facts->rejoining == TRI_YES);
	if (gives_way)
		node->shown.report_epoch = 0;
	if ((kind == PROMOTE && !well) || steps_back)
		node->facts.promotions_failed++;
	else if (kind == PROMOTE || (kind == MONITOR && facts_receives(facts)))
		node->facts.promotions_failed = 0;
	struct facts now = *facts;
	now.promotions_failed = node->facts.promotions_failed;
	if (kind == MONITOR || steps_back || (well && (kind == START || kind == WORKER || kind == PROMOTE)) ||
	    (kind == ROUND && (round_in_vain(config, facts) || score_is_due(config, facts))))
		score_set(node, (int)decide_score(config, &now, &unfit), unfit.text);
	else if (kind == STOP || kind == PROMOTE)
		node->score = SCORE_NONE;
	if (kind == ROUND)
		node->settled = is_settled(config, facts);
	if (kind == MONITOR)
		proof_is_awaited(node, facts, unfit.id == REASON_PROOF_AWAITED);
	if (kind == MONITOR && (code == OCF_RUNNING_PROMOTED || code == OCF_DEGRADED_PROMOTED))
		acknowledgements_repeat(node, facts);
	cluster_hears(node, kind, code);
	if (kind == STOP || (kind == START && !well))
		action_begin(node, LINGER, nullptr);
}

/* It says nothing more, which Pacemaker takes for a failure. */
void action_kill(struct node *node)
{
	enum kind kind = node->action.kind;
	node->action = (struct action){0};
	trace("%s: %s is killed", node->name, actions[kind].name);
	cluster_hears(node, kind, OCF_ERR_GENERIC);
}

/* A monitor says a thing once. */
static void trace_step(struct node *node, enum kind kind, const struct verdict *verdict)
{
	bool again = kind == MONITOR && verdict->step == STEP_DONE && str_equal(node->said, verdict->reason);
	if (kind == MONITOR && verdict->step == STEP_DONE)
		snprintf(node->said, sizeof(node->said), "%s", verdict->reason);
	if (!again && verdict->step != STEP_WAIT && verdict->step != STEP_LOOK)
		trace("  %s %s: %s %s%s%s", node->name, actions[kind].name, step_name(verdict->step), verdict->target,
		      *verdict->reason ? " | " : "", verdict->reason);
}

/* As src/run/action/witness.c does. */
static void witness_step(struct node *node, struct action *action)
{
	enum kind kind = action->kind;
	struct config config = config_of(node, action);
	struct facts facts = observe(node, action);
	struct verdict verdict = verdict_done(OCF_SUCCESS, "%s", "");
	if (kind == WORKER)
		facts.moment_over = tri_of(world.now - action->begun >= SECOND);
	if (kind == START || kind == WORKER || (kind == MONITOR && !node->worker.kind)) {
		verdict = decide_keep(&config, &facts);
		verdict = verdict.step == STEP_NONE ? decide_witness(&config, &facts) : verdict;
		trace_step(node, kind, &verdict);
	}
	if (verdict.step != STEP_DONE) {
		apply(node, action, &facts, &verdict);
		return;
	}
	*action = (struct action){0};
	if (kind == ROUND || (kind == MONITOR && !node->worker.kind && witness_is_needed_soon(&config, &facts)))
		action_begin(node, WORKER, nullptr);
	if (kind == STOP) {
		node->worker = (struct action){0};
		node->shown = (struct peer_facts){0};
		node->facts.witness = TRI_UNKNOWN;
	}
	bool marked = world.witnesses >> (node - world.nodes) & 1;
	cluster_hears(node, kind, kind == MONITOR && !marked ? OCF_NOT_RUNNING : OCF_SUCCESS);
}

void action_step(struct node *node, struct action *action)
{
	if (is_busy(node, action))
		return;
	hear_of_leaves(node, action);
	if (node->facts.witness == TRI_YES) {
		witness_step(node, action);
		return;
	}
	struct config config = config_of(node, action);
	struct facts facts = observe(node, action);
	divergence_is_kept(node, action, &config, &facts);
	struct verdict verdict = decide_keep(&config, &facts);
	if (verdict.step == STEP_NONE)
		verdict = actions[action->kind].decide(&config, &facts);
	trace_step(node, action->kind, &verdict);
	if (verdict.step == STEP_DONE && (action->kind == MONITOR || action->kind == STOP))
		standing_is_published(node, &config, &facts, &verdict);
	if (verdict.step == STEP_DONE || world.now - action->begun >= actions[action->kind].deadline) {
		action_end(node, action, &config, &facts, verdict.step == STEP_DONE ? verdict.code : OCF_ERR_GENERIC);
		return;
	}
	apply(node, action, &facts, &verdict);
	if (verdict.step == STEP_DEFER || (verdict.step == STEP_PROVISION && action->kind != WORKER)) {
		facts.worker = TRI_YES;
		action_end(node, action, &config, &facts, OCF_SUCCESS);
	}
}
