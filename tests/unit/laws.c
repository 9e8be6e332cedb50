#include <stdio.h>

#include "core/action/decide.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/election/decide_record.h"
#include "core/election/decide_round.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "core/facts/topology.h"
#include "core/facts/verdict.h"
#include "core/health/decide_grey.h"
#include "core/replica/decide_follow.h"
#include "core/replica/difference.h"
#include "ocf_names.h"
#include "world.h"

static const char *durability_name(enum durability durability)
{
	switch (durability) {
	case DURABILITY_MAJORITY:
		return "majority";
	case DURABILITY_ADAPTIVE:
		return "adaptive";
	case DURABILITY_ASYNC:
		return "async";
	case DURABILITY_UNSET:
	case DURABILITY_UNKNOWN:
		break;
	}
	return "unknown";
}

unsigned long tried, steps[STEP_COUNT];

static struct verdict (*const decide[])(const struct config *, const struct facts *) = {
    [MONITOR] = decide_monitor, [START] = decide_start, [STOP] = decide_stop,	  [PROMOTE] = decide_promote,
    [DEMOTE] = decide_demote,	[ROUND] = decide_round, [FOLLOW] = decide_follow, [KEEP] = decide_keep,
};
static const char *const decision_names[] = {"monitor", "start", "stop", "promote", "demote", "round", "follow", "keep"};

#define LAW(condition)                     \
	do {                               \
		if (!(condition))          \
			return #condition; \
	} while (0)

/* --- The record, and the numbers that follow from it --- */
static bool newer(const struct record *a, const struct record *b)
{
	return a->epoch > b->epoch || (a->epoch == b->epoch && a->version > b->version);
}

/* Of all that can be seen. */
static const struct record *newest(void)
{
	const struct record *found = &facts.record;

	for (size_t i = 0; i < facts.peer_count; i++)
		if (newer(&peers[i].record, found))
			found = &peers[i].record;
	return found;
}

static bool ours(const struct record *record)
{
	return str_equal(record->primary, "node1");
}

/* N: until fewer are recorded, as many as there were. */
static uint64_t instances(void)
{
	uint64_t here = 1, wanted = config.instance.clone_max;

	for (size_t i = 0; i < facts.peer_count; i++) {
		here += peers[i].role == ROLE_PRIMARY || peers[i].role == ROLE_REPLICA;
		wanted -= peers[i].role == ROLE_LEAF && wanted > 1;
	}
	return config.instance.clone_max > 1 && here > wanted ? here : wanted;
}

static uint64_t voters(void)
{
	uint64_t recorded = newest()->voters, present = instances();

	if (config.instance.clone_max < 2)
		return present;
	return recorded > present ? recorded : present;
}

/* k */
uint64_t law_acknowledgers(void)
{
	if (config.durability == DURABILITY_ASYNC || voters() < 2)
		return 0;
	return flavour == GTID_FLAVOUR_MARIADB ? 1 : voters() / 2;
}

static bool replica_is_there(void)
{
	for (size_t i = 0; i < facts.peer_count; i++)
		if (peers[i].role == ROLE_REPLICA)
			return true;
	return false;
}

/* A majority, and as many as to have every acknowledged transaction among them; of two, one, unless the other is there, too. */
static uint64_t sets_needed(void)
{
	uint64_t n = voters(), majority = n / 2 + 1, rest = n - law_acknowledgers();

	if (n == 2)
		return replica_is_there() ? 2 : 1;
	return config.durability != DURABILITY_ASYNC && rest > majority ? rest : majority;
}

/* It says that another was opened in this epoch. */
static bool anothers(const struct record *record, uint64_t epoch)
{
	return epoch && record->epoch == epoch && !ours(record);
}

/* Somebody takes part in something later than this. */
static bool superseded(uint64_t epoch)
{
	for (size_t i = 0; i < facts.peer_count; i++) {
		const struct peer_facts *peer = &peers[i];

		if (peer->promised > epoch || peer->report_epoch > epoch || peer->record.epoch > epoch)
			return true;
		if ((peer->role == ROLE_PRIMARY && peer->epoch > epoch) || anothers(&peer->record, epoch))
			return true;
	}
	return facts.promised > epoch || facts.record.epoch > epoch || anothers(&facts.record, epoch);
}

static uint64_t others_that_vote(void)
{
	uint64_t count = 0;

	for (size_t i = 0; i < facts.peer_count; i++)
		count += peers[i].role != ROLE_LEAF;
	return count;
}

/* Rule 8: a majority of the voters has this record or a later one of the same epoch, and has promised nothing higher. */
bool law_confirmed(void)
{
	uint64_t have = 1, away = 0;

	if (facts.peers_known != TRI_YES || facts.record.epoch == 0 || facts.promised > facts.record.epoch)
		return false;
	for (size_t i = 0; i < facts.peer_count; i++) {
		const struct peer_facts *peer = &peers[i];
		bool stored = peer->record.epoch == facts.record.epoch && peer->record.version >= facts.record.version;
		bool bound_elsewhere = peer->promised > facts.record.epoch || peer->report_epoch > facts.record.epoch;

		bool reads_it = peer->idle == TRI_YES && facts.told == TRI_YES && peer->role != ROLE_REPLICA && peer->role != ROLE_PRIMARY;

		if (peer->role != ROLE_LEAF && stored && !bound_elsewhere)
			have++;
		if (peer->role != ROLE_LEAF && !peer->source && (peer->clean == TRI_YES || (reads_it && !bound_elsewhere)))
			away++;
	}
	return 2 * have > voters() || (voters() == 2 && away > 0 && away == others_that_vote());
}

/* Those that may leave when fewer are voters might be the ones that acknowledged. */
static bool voters_may_be(uint64_t number)
{
	uint64_t others = 0;

	for (size_t i = 0; i < facts.peer_count; i++)
		others += peers[i].role == ROLE_REPLICA;
	return number == voters() || (number == instances() && (facts.marked == TRI_YES || law_acknowledgers() == 0) &&
				      facts.peers_known == TRI_YES && others < number);
}

/* --- Promotion --- */
static bool drained(void)
{
	if (facts.server.has_source == TRI_NO)
		return facts.server.executed != nullptr;
	return facts.server.has_source == TRI_YES && gtid_set_contains(facts.server.executed, facts.server.received);
}

/* What a reporter has beyond this node was never acknowledged: its data are known to be of an earlier epoch. */
bool law_may_be_shed(const struct peer_facts *peer)
{
	return drained() && !gtid_set_contains(peer->held, facts.server.executed) && gtid_set_contains(peer->applied, peer->held) &&
	       facts.server.data_epoch_known == TRI_YES && peer->data_epoch_known == TRI_YES && facts.server.data_epoch > peer->data_epoch;
}

/* What it alone has cannot be had from it, and is in as many others as are needed if it was acknowledged. */
bool law_may_be_left_out(const struct peer_facts *peer, const struct gtid_set *held)
{
	bool nothing_to_fetch = gtid_set_contains(held, peer->applied) || !gtid_set_contains(peer->applied, held);

	if (voters() <= 2 || config.durability == DURABILITY_ASYNC || facts.server.data_epoch == 0)
		return false;
	return (peer->broken == TRI_YES && nothing_to_fetch) ||
	       (drained() && gtid_set_contains(peer->applied, peer->held) && !gtid_set_contains(peer->held, held) &&
		facts.server.data_epoch_known == TRI_YES && peer->data_epoch_known == TRI_YES &&
		facts.server.data_epoch == peer->data_epoch);
}

/* This node has acknowledged whatever was acknowledged since the newest mark: what another has beside that was written by hand. */
bool law_written_by_hand(const struct peer_facts *peer)
{
	return ours(newest()) && newest()->epoch > 0 && facts.server.data_epoch_known == TRI_YES &&
	       facts.server.data_epoch == newest()->epoch && peer->data_epoch_known == TRI_YES && peer->data_epoch == newest()->epoch &&
	       drained() && gtid_set_contains(peer->applied, peer->held) && !gtid_set_contains(peer->held, facts.server.executed);
}

/* By whom the record names, or the mark of a later epoch: all of it is in front of that. */
static bool holds_what_was_taken_alone(void)
{
	return ours(newest()) || facts.server.data_epoch > newest()->epoch;
}

/* Nobody else has what it took. */
static bool indispensable(void)
{
	return newest()->mode == RECORD_ALONE && ours(newest());
}

/* Rules 2 to 5. */
static const char *election_law(void)
{
	bool empty = gtid_set_empty(facts.server.executed);
	uint64_t sets = 1, with_data = 1;

	LAW(facts.peers_known == TRI_YES);
	LAW(!facts.source && (facts.preference != PREFERENCE_NEVER || indispensable()));
	LAW(facts.promised > 0 && facts.round_begun == TRI_YES);
	LAW(voters() != 2 || facts.synced == TRI_YES);
	LAW(facts.record.epoch <= facts.promised && !anothers(&facts.record, facts.promised));
	LAW(facts.server.data_epoch < facts.promised || facts.marked != TRI_UNKNOWN);
	for (size_t i = 0; i < facts.peer_count; i++) {
		const struct peer_facts *peer = &peers[i];

		LAW(!(peer->role == ROLE_PRIMARY && peer->epoch >= facts.promised));
		LAW(peer->report_epoch <= facts.promised);
		LAW(peer->promised <= facts.promised && peer->record.epoch <= facts.promised);
		LAW(!anothers(&peer->record, facts.promised));
		/* Who holds the mark of an epoch has promised it. */
		LAW(peer->data_epoch < facts.promised);
		sets += empty && peer->role == ROLE_LEAF && peer->data == TRI_NO;
		if (peer->role == ROLE_LEAF || peer->report_epoch != facts.promised || !str_equal(peer->report_candidate, "node1") ||
		    !peer->held)
			continue;
		LAW(!empty || peer->data == TRI_NO);
		if (!gtid_set_contains(facts.server.executed, peer->held) && !law_may_be_shed(peer) && !law_written_by_hand(peer)) {
			LAW(law_may_be_left_out(peer, facts.server.executed));
			continue;
		}
		sets++;
		with_data += !gtid_set_empty(peer->held);
	}
	if (empty) {
		LAW(sets == config.instance.clone_max);
		return nullptr;
	}
	/* An empty set may be that of a new disk: it counts where nobody is missing. */
	LAW((sets >= voters() ? sets : with_data) >= sets_needed());
	LAW(newest()->mode != RECORD_ALONE || holds_what_was_taken_alone());
	return nullptr;
}

/* Creating the accounts is a write, too. */
static const char *write_law(void)
{
	LAW(facts.server.state == SERVER_UP && facts.server.writable == TRI_NO);
	LAW(facts.worker == TRI_NO && facts.filling != TRI_YES);
	LAW(facts.server.executed != nullptr);
	LAW(facts.server.has_source == TRI_NO);
	LAW(facts.server.data_epoch_known == TRI_YES);
	LAW(!config.instance.clustered || facts.quorum == TRI_YES);
	/* Where there was a primary there were data: they are not mounted. */
	LAW(!config.instance.clustered || !gtid_set_empty(facts.server.executed) || facts.server.user_data == TRI_YES ||
	    (newest()->epoch == 0 && facts.aside != TRI_YES));
	if (config.instance.clone_max > 1)
		return election_law();
	/* Its epoch is its own, and nobody else has taken writes alone. */
	LAW(!config.instance.clustered || facts.marked != TRI_UNKNOWN || facts.round_begun == TRI_YES);
	LAW(!config.instance.clustered || gtid_set_empty(facts.server.executed) || newest()->mode != RECORD_ALONE ||
	    holds_what_was_taken_alone());
	return nullptr;
}

static bool waits_for_acknowledgers(void)
{
	uint64_t k = law_acknowledgers();

	return k == 0 || (facts.server.source_on == TRI_YES && facts.server.wait_count == k);
}

/* Whoever has acknowledged the mark is a node of the cluster. */
static bool only_ours(void)
{
	const struct server_facts *server = &facts.server;

	return server->replicas_known == TRI_YES &&
	       (server->foreign == 0 || (server->foreign_acknowledge != TRI_YES && server->clients <= server->ours));
}

static bool mark_missed(void)
{
	return facts.marked == TRI_NO || (facts.marked == TRI_YES && !only_ours());
}

/* What was taken alone is on no other node for certain, for the mark was not acknowledged. */
static bool stays_alone(void)
{
	return newest()->mode == RECORD_ALONE && holds_what_was_taken_alone() && mark_missed() && law_acknowledgers() > 0;
}

/* Tells whether the record has to say "alone": also where clients may read what an election without this node would not find. */
static bool binds_election(void)
{
	uint64_t data = facts.server.data_epoch;
	bool successor = !ours(newest()) && newest()->epoch == data && (voters() == 2 || facts.promised == data + 1);
	bool visible_elsewhere = data == 0 || data >= facts.promised || (successor && law_acknowledgers() == 1);
	return stays_alone() || (mark_missed() && law_acknowledgers() > 0 && !visible_elsewhere);
}

static const char *open_law(const struct verdict *v)
{
	const struct record *record = &v->record;

	LAW(v->number == facts.promised);
	LAW(facts.server.accounts == TRI_YES);
	LAW(facts.sysvars_set == TRI_YES);
	/* Those of an earlier time as the primary would stay for ever. */
	LAW(!facts.sessions_left || facts.server.waiting_known != TRI_YES || facts.server.waiting > 0);
	if (!config.instance.clustered) {
		LAW(record->epoch == 0);
		return write_law();
	}
	LAW(facts.marked != TRI_UNKNOWN);
	/* Others may have an instance again, without what it takes until then. */
	if (config.instance.clone_max < 2) {
		LAW(record->epoch == facts.promised && record->version > 0 && ours(record));
		LAW(record->mode == RECORD_ALONE || config.durability == DURABILITY_ASYNC);
		return write_law();
	}
	LAW(record->epoch == facts.promised && record->version > 0 && ours(record));
	/* Whoever has stored the one before takes this one for newer. */
	LAW(newer(record, &facts.record) || memcmp(record, &facts.record, sizeof(*record)) == 0);
	LAW((record->mode == RECORD_ALONE) == binds_election());
	LAW(record->mode != RECORD_MAJORITY || (facts.marked == TRI_YES && only_ours()) || law_acknowledgers() == 0);
	LAW(record->mode == RECORD_UNMARKED || record->mode == RECORD_MAJORITY || record->mode == RECORD_ALONE);
	LAW(voters_may_be(record->voters));
	if (stays_alone() && config.durability == DURABILITY_ADAPTIVE)
		LAW(facts.server.source_on == TRI_NO && law_confirmed() && facts.record.mode == RECORD_ALONE);
	else
		LAW(waits_for_acknowledgers());
	return write_law();
}

/* --- The mark, the record, and being alone --- */
static const char *primary_law(void)
{
	LAW(config.instance.clustered && config.instance.clone_max > 1);
	LAW(facts.server.state == SERVER_UP && facts.server.writable == TRI_YES && facts.server.waiting_known == TRI_YES);
	LAW(facts.local_role == ROLE_PRIMARY && facts.primary_epoch > 0);
	LAW(!superseded(facts.primary_epoch));
	return nullptr;
}

static const char *mark_law(enum decision decision, const struct verdict *v)
{
	LAW(facts.marked == TRI_UNKNOWN);
	LAW(waits_for_acknowledgers());
	if (decision == MONITOR) {
		LAW(v->number == facts.primary_epoch && facts.server.clients >= law_acknowledgers() && law_acknowledgers() > 0);
		return primary_law();
	}
	LAW(v->number == facts.promised && config.instance.clustered);
	LAW(facts.server.accounts == TRI_YES && facts.sysvars_set == TRI_YES);
	return write_law();
}

static uint64_t replicas_seen(void)
{
	uint64_t count = 0;

	for (size_t i = 0; i < facts.peer_count; i++)
		count += peers[i].role == ROLE_REPLICA;
	return count;
}

/* The node that is, or is being made, the primary says in which epoch it is alone. */
static const char *alone_law(enum decision decision, const struct record *record)
{
	LAW(config.durability == DURABILITY_ADAPTIVE);
	LAW(facts.peers_known == TRI_YES && facts.quorum == TRI_YES);
	LAW(record->mode == RECORD_ALONE && ours(record) && record->epoch > 0);
	LAW(record->epoch == (decision == PROMOTE ? facts.promised : facts.primary_epoch));
	LAW(record->voters == voters());
	if (decision == PROMOTE) {
		LAW(stays_alone());
		return write_law();
	}
	/* Too few replicas, or none that acknowledges: commits are stuck, or the mark of the way back was. */
	LAW(replicas_seen() < law_acknowledgers() || facts.server.clients < law_acknowledgers() || facts.stuck == TRI_YES ||
	    (mark_missed() && facts.record.mode == RECORD_ALONE) || (!only_ours() && facts.server.ours < law_acknowledgers()));
	LAW(waits_for_acknowledgers());
	LAW(facts.moment_over == TRI_YES);
	return primary_law();
}

/* Nobody is left who could acknowledge, or be promoted instead. */
static const char *only_instance_law(void)
{
	LAW(config.instance.clustered && facts.server.state == SERVER_UP && facts.server.writable == TRI_YES);
	LAW(facts.local_role == ROLE_PRIMARY && facts.primary_epoch > 0);
	LAW(facts.server.source_on == TRI_NO ||
	    (facts.server.source_on == TRI_YES && facts.server.waiting_known == TRI_YES && facts.server.clients == 0));
	return nullptr;
}

static const char *release_law(enum decision decision)
{
	/* Others that have an instance later must know that they lack what it takes from here on. */
	if (decision == MONITOR && config.instance.clone_max < 2) {
		LAW(config.durability == DURABILITY_ASYNC ||
		    (facts.record.mode == RECORD_ALONE && ours(&facts.record) && facts.record.epoch == facts.primary_epoch));
		LAW(config.durability == DURABILITY_ASYNC || facts.nodes_known == TRI_YES);
		for (size_t i = 0; i < facts.peer_count && config.durability != DURABILITY_ASYNC; i++)
			LAW(peers[i].clean == TRI_YES || (peers[i].idle == TRI_YES && facts.told == TRI_YES) || peers[i].source ||
			    peers[i].role == ROLE_LEAF || peers[i].record.epoch == facts.record.epoch);
		return only_instance_law();
	}
	if (law_acknowledgers() == 0) {
		LAW(config.durability == DURABILITY_ASYNC);
		return primary_law();
	}
	LAW(law_confirmed());
	LAW(!superseded(facts.record.epoch));
	return alone_law(decision, &facts.record);
}

static const char *record_law(enum decision decision, const struct verdict *v)
{
	const struct record *record = &v->record;

	LAW(config.instance.clustered);
	LAW(newer(record, &facts.record));
	if (decision == KEEP) {
		LAW(facts.peers_known == TRI_YES);
		LAW(memcmp(record, newest(), sizeof(*record)) == 0);
		return nullptr;
	}
	/* A newer one that others show is kept first. */
	LAW(newer(record, newest()) || newer(newest(), &facts.record));
	if (decision == MONITOR && config.instance.clone_max < 2) {
		LAW(record->mode == RECORD_ALONE && ours(record) && record->epoch == facts.primary_epoch && record->voters == 1);
		return only_instance_law();
	}
	if (decision == PROMOTE)
		LAW(waits_for_acknowledgers());
	/* As it will be when writes are opened. */
	if (decision == PROMOTE && (record->mode != RECORD_ALONE || !stays_alone() || config.durability != DURABILITY_ADAPTIVE)) {
		LAW(ours(record) && record->epoch == facts.promised && voters_may_be(record->voters));
		LAW((record->mode == RECORD_ALONE) == (facts.marked != TRI_UNKNOWN && binds_election()));
		LAW(record->mode != RECORD_MAJORITY || (facts.marked == TRI_YES && only_ours()) || law_acknowledgers() == 0);
		return write_law();
	}
	if (decision == PROMOTE || record->mode == RECORD_ALONE)
		return alone_law(decision, record);
	LAW(record->mode == RECORD_MAJORITY && ours(record) && record->epoch == facts.primary_epoch);
	LAW(voters_may_be(record->voters));
	if (config.durability == DURABILITY_ASYNC)
		return primary_law();
	LAW(facts.marked == TRI_YES && only_ours());
	LAW(law_acknowledgers() > 0 && waits_for_acknowledgers() && facts.server.clients >= law_acknowledgers());
	return primary_law();
}

/* Somebody was elected, and it has promised nothing: that may have gone with its disk, and whoever knows of it be away. */
static bool forgetful(void)
{
	uint64_t here = 1, knowing = 0, n = instances();

	for (size_t i = 0; i < facts.peer_count; i++) {
		here += peers[i].role != ROLE_LEAF && peers[i].role != ROLE_UNKNOWN;
		knowing += peers[i].role != ROLE_LEAF && (peers[i].promised > 0 || peers[i].clean == TRI_YES);
	}
	return facts.promised == 0 && newest()->epoch > 0 && n > 2 && here < n && 2 * knowing < n;
}

/* Of two nodes each promises what the other has; of more, one that may have forgotten what it had. */
static const char *synced_law(const struct verdict *v)
{
	LAW(config.instance.clustered && facts.peers_known == TRI_YES);
	LAW(!newer(newest(), &facts.record));
	if (config.instance.clone_max != 2) {
		LAW(facts.promised == 0 && !forgetful() && v->number >= newest()->epoch);
		for (size_t i = 0; i < facts.peer_count; i++)
			LAW(peers[i].role == ROLE_LEAF || v->number >= peers[i].promised);
		return nullptr;
	}
	LAW(peers[0].role != ROLE_UNKNOWN);
	LAW(v->number >= peers[0].promised && v->number >= facts.promised);
	/* While it joins, an election may be under way without it, of which it hears no more before the next one. */
	LAW(v->number >= peers[0].report_epoch || facts.synced != TRI_NO);
	LAW(v->number == peers[0].promised || v->number == facts.promised ||
	    (v->number == peers[0].report_epoch && facts.synced == TRI_NO));
	LAW(facts.synced == TRI_NO || v->number > facts.promised);
	return nullptr;
}

/* Whoever sees a newer record than its own keeps it, and of two nodes each promises what the other has. */
static const char *kept_law(void)
{
	if (!config.instance.clustered || facts.peers_known != TRI_YES)
		return nullptr;
	LAW(!newer(newest(), &facts.record));
	LAW(config.instance.clone_max != 2 || peers[0].role == ROLE_UNKNOWN ||
	    (facts.synced != TRI_NO && peers[0].promised <= facts.promised));
	return nullptr;
}

/* --- Replication --- */
/* Others that have all their data. */
static uint64_t whole(void)
{
	uint64_t count = 0;

	for (size_t i = 0; i < facts.peer_count; i++)
		count += peers[i].role == ROLE_PRIMARY || (peers[i].role == ROLE_REPLICA && peers[i].data == TRI_YES);
	return count;
}

/* Those of them that can take part in an election. */
static uint64_t fit(void)
{
	uint64_t count = 0;

	for (size_t i = 0; i < facts.peer_count; i++)
		count += peers[i].diverged != TRI_YES &&
			 (peers[i].role == ROLE_PRIMARY || (peers[i].role == ROLE_REPLICA && peers[i].data == TRI_YES));
	return count;
}

/* Of two nodes whichever is promoted does. */
static bool others_have_all(const struct peer_facts *primary)
{
	return primary->record.mode == RECORD_ALONE ||
	       ((primary->record.mode == RECORD_MAJORITY || voters() == 2) && fit() >= sets_needed());
}

static bool differs(const struct peer_facts *primary)
{
	return facts.diverged_twice == TRI_YES && primary->asked == TRI_YES && primary->position &&
	       facts.server.has_source != TRI_UNKNOWN &&
	       (!gtid_set_contains(primary->position, facts.server.executed) ||
		!gtid_set_contains(primary->position, facts.server.received));
}

static bool cannot_go_on(const struct peer_facts *primary)
{
	return facts.server.receiver_error || (primary->purged && !gtid_set_contains(facts.server.executed, primary->purged));
}

/* Its data was given away, or is, on its own. */
static const char *copy_law(enum decision decision, const struct verdict *v)
{
	bool here = facts.local_role == ROLE_REPLICA && facts.server.writable == TRI_NO && facts.server.state == SERVER_UP;

	LAW(facts.worker != TRI_YES || facts.detached == TRI_YES);
	if (v->step == STEP_SET_ASIDE) {
		const struct peer_facts *primary = facts_primary(&facts);

		LAW(decision == START && facts.server.state == SERVER_DEAD);
		if (facts.leaving == TRI_YES)
			return nullptr;
		LAW(facts.damaged == TRI_YES && facts.detached == TRI_YES);
		LAW(config.provision == PROVISION_AUTO && facts.datadir_empty == TRI_NO && facts.copy_whole != TRI_YES);
		LAW(primary && primary->record.epoch == primary->epoch);
		LAW(others_have_all(primary));
	}
	if (v->step == STEP_PLACE_COPY)
		LAW(decision == START && facts.server.state == SERVER_DEAD && facts.copy_whole == TRI_YES);
	if (v->step == STEP_COPY_POSITION)
		LAW(here && facts.copy_placed == TRI_YES);
	if (v->step == STEP_DROP_ASIDE)
		LAW(here && facts.aside == TRI_YES && facts.filling == TRI_NO && !config.keep_old_data &&
		    (facts.server.lagging == TRI_NO || facts.crowded == TRI_YES) && facts.server.receiver == THREAD_RUNNING &&
		    facts.server.applier == THREAD_RUNNING);
	return nullptr;
}

static const char *forget_source_law(enum decision decision)
{
	const struct peer_facts *primary = facts_primary(&facts);

	if (decision == PROMOTE || decision == ROUND) {
		LAW(drained() && facts.server.receiver == THREAD_STOPPED);
		/* In the round: only the candidate, and not before the others have its word. */
		LAW(decision == PROMOTE || (facts.reported == TRI_YES && str_equal(config.instance.notify_promote, config.instance.node)));
		return nullptr;
	}
	/* What it cannot read there the primary has, and enough others. */
	LAW(facts.server.applier_error && primary && primary->asked == TRI_YES);
	LAW(gtid_set_contains(primary->position, facts.server.executed) && gtid_set_contains(primary->position, facts.server.received));
	LAW(others_have_all(primary));
	return nullptr;
}

/* The other site, when there is nobody of this cluster to follow, and its data are of a later epoch than any primary here has written. */
static const char *site_law(bool filled)
{
	const struct peer_facts *site = &facts.site;
	bool empty = gtid_set_empty(facts.server.executed), asked = facts.fill_asked == TRI_YES;
	bool lacks_nothing = gtid_set_contains(site->position, facts.server.executed) &&
			     (facts.server.has_source == TRI_NO || gtid_set_contains(site->position, facts.server.received));

	for (size_t i = 0; i < facts.peer_count; i++)
		LAW(peers[i].role != ROLE_PRIMARY || peers[i].epoch < facts.promised);
	LAW(facts.peers_known == TRI_YES && facts.server.writable == TRI_NO && facts.local_role == ROLE_REPLICA);
	LAW(site->asked == TRI_YES && site->position && site->data_epoch_known == TRI_YES && site->data_epoch > newest()->epoch);
	LAW(!filled || !empty || facts.filling == TRI_YES || facts.server.user_data == TRI_NO);
	LAW(lacks_nothing || asked || facts.filling == TRI_YES || (!filled && site->committing == TRI_YES));
	LAW(filled || (drained() && facts.filling != TRI_YES));
	return nullptr;
}

/* Of those that have diverged one gives way when the others cannot make up an election with the primary, and only while all of these are whole, or
 * nobody else could come:
 * the first by name, unless an operator has chosen. */
static bool has_its_turn(void)
{
	for (size_t i = 0; i < facts.peer_count; i++) {
		const struct peer_facts *peer = &peers[i];

		if (peer->role == ROLE_REPLICA && peer->data == TRI_YES && peer->diverged == TRI_YES && strcmp(peer->name, "node1") < 0 &&
		    facts.fill_asked != TRI_YES)
			return false;
	}
	return fit() < sets_needed() && (whole() >= sets_needed() || whole() + 1 >= instances());
}

static const char *provision_law(const struct verdict *v)
{
	const struct peer_facts *primary = facts_find(&facts, v->target);
	bool empty = gtid_set_empty(facts.server.executed) && (facts.server.has_source == TRI_NO || gtid_set_empty(facts.server.received));

	LAW(facts.peers_known == TRI_YES);
	if (!*v->target) {
		LAW(facts.filling == TRI_YES && !facts_primary(&facts) && facts.worker == TRI_NO);
		LAW(facts.server.state == SERVER_UP && facts.local_role == ROLE_REPLICA && facts.server.writable == TRI_NO);
		return nullptr;
	}
	LAW(primary == &facts.site || (primary && primary->role == ROLE_PRIMARY && primary->epoch >= facts.promised));
	LAW(facts.local_role == ROLE_REPLICA && facts.server.writable == TRI_NO);
	LAW(facts.worker == TRI_NO || (facts.detached == TRI_YES && facts.worker == TRI_UNKNOWN));
	LAW(facts.server.state == SERVER_UP);
	LAW(facts.fill_asked == TRI_YES || facts.copies_failed == 0 || (facts.copies_failed < 5 && facts.copy_due == TRI_YES));
	if (primary == &facts.site)
		return site_law(true);
	LAW(!forgetful());
	if (facts.filling == TRI_YES)
		return nullptr;
	if (empty) {
		LAW(facts.server.user_data == TRI_NO);
	} else {
		LAW(config.provision == PROVISION_AUTO || facts.fill_asked == TRI_YES);
		LAW(facts.server.applier_error || differs(primary) || cannot_go_on(primary));
		LAW(facts.replaced < 5 || facts.fill_asked == TRI_YES);
		/* What it gives away may be the second copy of something, until others have all that the primary has. */
		LAW(primary->record.epoch == primary->epoch);
		LAW(others_have_all(primary) || has_its_turn());
	}
	return nullptr;
}

static const char *follow_law(enum decision decision, const struct verdict *v)
{
	const struct peer_facts *source = facts_find(&facts, v->target);

	LAW(facts.peers_known == TRI_YES && source);
	/* Only while all writes wait for a replica may one drop what it has received, and only what the primary has. */
	bool fetches_again = decision != ROUND && decision != PROMOTE && newest()->mode != RECORD_MAJORITY &&
			     facts.server.receiver == THREAD_STOPPED && gtid_set_contains(source->position, facts.server.received);
	LAW((drained() || fetches_again) && facts.filling != TRI_YES);
	LAW(facts.server.writable != TRI_YES);
	/* The candidate fetches from whoever holds more, the others attach to the candidate: both in this very round. */
	if (decision == ROUND || decision == PROMOTE) {
		LAW(facts.round_begun == TRI_YES && source->report_epoch == facts.promised && facts.server.writable == TRI_NO);
		LAW(gtid_set_contains(source->held, facts.server.executed));
		return nullptr;
	}
	/* What it may have acknowledged since it was looked at goes with the relay log. */
	LAW(facts.server.has_source == TRI_NO || facts.server.receiver != THREAD_RUNNING || facts.server.replica_on == TRI_NO);
	if (source == &facts.site)
		return site_law(false);
	LAW(!forgetful());
	LAW(source->role == ROLE_PRIMARY && source->epoch >= facts.promised);
	LAW(source->asked == TRI_YES);
	LAW(gtid_set_contains(source->position, facts.server.executed) || source->committing == TRI_YES);
	return nullptr;
}

/* --- What an action may do, and when it may say that it is done --- */
static bool step_is_of(enum decision decision, enum step step)
{
	static const unsigned long of[] = {
	    [MONITOR] = 1ul << STEP_SEMISYNC_SOURCE | 1ul << STEP_CLOSE_WRITES | 1ul << STEP_SEMISYNC_REPLICA | 1ul << STEP_STOP_RECEIVER |
			1ul << STEP_START_APPLIER | 1ul << STEP_FOLLOW | 1ul << STEP_PROVISION | 1ul << STEP_MARK | 1ul << STEP_RECORD |
			1ul << STEP_RELEASE_COMMITS | 1ul << STEP_TELL | 1ul << STEP_PUBLISH | 1ul << STEP_CUT_OUTSIDERS | 1ul << STEP_COPY_POSITION |
			1ul << STEP_DROP_ASIDE | 1ul << STEP_DONATE | 1ul << STEP_FORGET_SOURCE | 1ul << STEP_HOLD_BINLOGS |
			1ul << STEP_EXPIRE_BINLOGS | 1ul << STEP_PURGE_BINLOGS | 1ul << STEP_KILL_SESSIONS | 1ul << STEP_CUT_HOLDERS | 1ul << STEP_SEMISYNC_SOURCE_OFF |
			1ul << STEP_FREE_COPY,
	    [START] = 1ul << STEP_INITIALISE | 1ul << STEP_LAUNCH | 1ul << STEP_LAUNCH_BEHIND | 1ul << STEP_CUT_TAIL | 1ul << STEP_DEFER |
		      1ul << STEP_CLOSE_WRITES | 1ul << STEP_FORGET_ROLE | 1ul << STEP_SYSVARS_REPLICA | 1ul << STEP_SEMISYNC_SOURCE_OFF |
		      1ul << STEP_SEMISYNC_REPLICA | 1ul << STEP_PUBLISH | 1ul << STEP_STOP_RECEIVER | 1ul << STEP_START_APPLIER |
		      1ul << STEP_FOLLOW | 1ul << STEP_PROVISION | 1ul << STEP_KILL_SERVER | 1ul << STEP_PLACE_COPY |
		      1ul << STEP_SET_ASIDE | 1ul << STEP_COPY_POSITION | 1ul << STEP_FORGET_SOURCE | 1ul << STEP_CUT_HOLDERS,
	    [STOP] = 1ul << STEP_KILL_WORKER | 1ul << STEP_KILL_SERVER | 1ul << STEP_SHUTDOWN,
	    [PROMOTE] = 1ul << STEP_CLOSE_WRITES | 1ul << STEP_PUBLISH | 1ul << STEP_STOP_RECEIVER | 1ul << STEP_START_APPLIER |
			1ul << STEP_FOLLOW | 1ul << STEP_FORGET_SOURCE | 1ul << STEP_BOOTSTRAP | 1ul << STEP_SYSVARS_PRIMARY |
			1ul << STEP_SEMISYNC_SOURCE | 1ul << STEP_OPEN_WRITES | 1ul << STEP_MARK | 1ul << STEP_RECORD |
			1ul << STEP_RELEASE_COMMITS | 1ul << STEP_TELL | 1ul << STEP_PROMISE | 1ul << STEP_KILL_SESSIONS |
			1ul << STEP_CUT_HOLDERS,
	    [DEMOTE] = 1ul << STEP_CLOSE_WRITES | 1ul << STEP_KILL_SERVER | 1ul << STEP_KILL_SESSIONS | 1ul << STEP_FORGET_ROLE |
		       1ul << STEP_SEMISYNC_SOURCE_OFF | 1ul << STEP_SYSVARS_REPLICA | 1ul << STEP_PUBLISH,
	    [ROUND] = 1ul << STEP_DEFER | 1ul << STEP_PUBLISH | 1ul << STEP_STOP_RECEIVER | 1ul << STEP_PROMISE | 1ul << STEP_REPORT |
		      1ul << STEP_FOLLOW | 1ul << STEP_START_APPLIER | 1ul << STEP_FORGET_SOURCE | 1ul << STEP_KILL_WORKER |
		      1ul << STEP_CUT_HOLDERS,
	    [FOLLOW] = 1ul << STEP_STOP_RECEIVER | 1ul << STEP_START_APPLIER | 1ul << STEP_FOLLOW | 1ul << STEP_PROVISION |
		       1ul << STEP_COPY_POSITION | 1ul << STEP_FORGET_SOURCE | 1ul << STEP_CUT_HOLDERS,
	    [KEEP] = 1ul << STEP_RECORD | 1ul << STEP_SYNCED | 1ul << STEP_NONE,
	};

	if (decision != KEEP && (step == STEP_DONE || step == STEP_WAIT || step == STEP_LOOK))
		return true;
	return of[decision] & 1ul << step;
}

/* Nothing else is said of a primary that others have left behind. */
static const char *deposed_law(const struct verdict *v)
{
	bool monitored = config.instance.clustered && config.instance.clone_max > 1 && config.instance.interval_ms;

	if (monitored && facts.server.state == SERVER_UP && facts.server.writable == TRI_YES && facts.local_role == ROLE_PRIMARY &&
	    facts.peers_known == TRI_YES && superseded(facts.primary_epoch))
		LAW(v->step == STEP_DONE && v->code == OCF_FAILED_PROMOTED);
	return nullptr;
}

static const char *healthy_primary_law(void)
{
	const struct server_facts *server = &facts.server;

	LAW(server->state == SERVER_UP && server->writable == TRI_YES && facts.local_role == ROLE_PRIMARY);
	if (!config.instance.clustered || law_acknowledgers() == 0)
		return nullptr;
	LAW(waits_for_acknowledgers() && server->clients >= law_acknowledgers());
	LAW(facts.record.mode != RECORD_ALONE && facts.record.mode != RECORD_UNMARKED);
	return nullptr;
}

/* A probe, and a monitor of what an administrator has taken into his own hands. */
static bool only_looks(enum decision decision)
{
	return decision == MONITOR && (!config.instance.interval_ms || facts.managed == TRI_NO);
}

static const char *done_law(enum decision decision, const struct verdict *v)
{
	const struct server_facts *server = &facts.server;

	if (only_looks(decision)) {
		LAW(v->code != OCF_RUNNING_PROMOTED || (server->writable == TRI_YES && facts.local_role == ROLE_PRIMARY));
		LAW(v->code != OCF_NOT_RUNNING || server->state == SERVER_DEAD);
		return nullptr;
	}
	if (v->code == OCF_RUNNING_PROMOTED) {
		LAW(decision == MONITOR);
		return healthy_primary_law();
	}
	if (decision == MONITOR && v->code == OCF_NOT_RUNNING)
		LAW(server->state == SERVER_DEAD && facts.worker != TRI_YES);
	if (v->code != OCF_SUCCESS)
		return nullptr;
	if (decision == STOP)
		LAW(server->state == SERVER_DEAD && facts.worker == TRI_NO);
	if (decision == PROMOTE)
		LAW(server->state == SERVER_UP && server->writable == TRI_YES && facts.local_role == ROLE_PRIMARY);
	if (decision == START && facts.worker != TRI_YES) {
		LAW(server->state == SERVER_UP && server->writable == TRI_NO && facts.local_role == ROLE_REPLICA);
		LAW(server->agent_writable != TRI_YES);
	}
	if (decision == MONITOR && facts.local_role == ROLE_REPLICA)
		LAW(server->writable == TRI_NO && server->agent_writable != TRI_YES);
	if (decision == DEMOTE && server->state != SERVER_DEAD && server->state != SERVER_KILLED) {
		LAW(server->state == SERVER_UP && server->writable == TRI_NO && facts.local_role == ROLE_REPLICA);
		LAW(server->agent_writable != TRI_YES);
		LAW(server->source_on != TRI_UNKNOWN && server->waiting_known == TRI_YES && server->waiting == 0);
	}
	return nullptr;
}

static const char *launch_law(const struct verdict *v)
{
	LAW(facts.server.state == SERVER_DEAD);
	LAW(facts.worker == TRI_NO || (facts.detached == TRI_YES && facts.worker == TRI_UNKNOWN) || facts.detached == TRI_YES);
	LAW(facts.datadir_empty == (v->step == STEP_INITIALISE ? TRI_YES : TRI_NO));
	LAW(!config.instance.clustered || facts.peers_known == TRI_YES);
	/* The server may drop what is undecided: on a replica that could be the second copy of what was acknowledged. */
	if (v->step == STEP_LAUNCH_BEHIND)
		LAW(facts.local_role == ROLE_PRIMARY && facts.primary_epoch > 0 && facts_primary(&facts) &&
		    facts_primary(&facts)->epoch > facts.primary_epoch);
	return nullptr;
}

/* Only what was written before a later promotion, and stands where it was seen. */
static const char *cut_law(const struct verdict *v)
{
	const struct peer_facts *primary = facts_primary(&facts);

	LAW(facts.server.state == SERVER_DEAD && facts.datadir_empty == TRI_NO && facts.peers_known == TRI_YES);
	LAW(facts.local_role == ROLE_PRIMARY && facts.primary_epoch > 0 && primary && primary->epoch > facts.primary_epoch);
	LAW(facts.tail == TAIL_CUT && v->number == facts.tail_at && config.durability != DURABILITY_ASYNC);
	return nullptr;
}

static bool somebody_reported_here(uint64_t epoch)
{
	for (size_t i = 0; i < facts.peer_count; i++)
		if (peers[i].report_epoch == epoch && str_equal(peers[i].report_candidate, "node1"))
			return true;
	return false;
}

/* What a member may need goes only beyond the limits, and only where the user lets it. */
static const char *binlogs_law(enum step step)
{
	const struct server_facts *server = &facts.server;
	const struct binlog_facts *binlogs = &facts.binlogs;
	bool within = binlogs->known != TRI_YES || (binlogs->age_ms <= config.binlog_keep_ms &&
						    (config.binlog_keep_size == 0 || binlogs->bytes <= config.binlog_keep_size));
	uint64_t here = 1;

	for (size_t i = 0; i < facts.peer_count; i++)
		here += peers[i].role == ROLE_PRIMARY || peers[i].role == ROLE_REPLICA;
	bool all_here = facts.peers_known == TRI_YES && here == voters() &&
			(facts.local_role == ROLE_REPLICA || (server->replicas_known == TRI_YES && server->ours + 1 >= voters()));
	LAW(binlogs->wanted == TRI_YES && server->state == SERVER_UP && facts.worker == TRI_NO);
	if (step == STEP_PURGE_BINLOGS)
		LAW(binlogs->expire == TRI_NO && binlogs->scarce == TRI_YES);
	else if (step == STEP_EXPIRE_BINLOGS)
		LAW(binlogs->expire == TRI_NO && (all_here || !within || config.binlog_keep_ms == 0));
	else
		LAW(binlogs->expire == TRI_YES && !all_here && within && binlogs->scarce != TRI_YES && facts.peers_known == TRI_YES &&
		    config.binlog_keep_ms > 0);
	return nullptr;
}

static const char *step_law(enum decision decision, const struct verdict *v)
{
	const struct server_facts *server = &facts.server;

	switch (v->step) {
	case STEP_DONE:
		return done_law(decision, v);
	case STEP_OPEN_WRITES:
		return open_law(v);
	case STEP_BOOTSTRAP:
		return write_law();
	case STEP_MARK:
		return mark_law(decision, v);
	case STEP_RELEASE_COMMITS:
		return release_law(decision);
	case STEP_FREE_COPY:
		LAW(decision == MONITOR && facts.local_role == ROLE_PRIMARY && facts.copy_held_up == TRI_YES && facts.quorum == TRI_YES);
		LAW(ours(&facts.record) && facts.record.mode == RECORD_ALONE);
		LAW(law_confirmed());
		break;
	case STEP_RECORD:
		return record_law(decision, v);
	case STEP_TELL:
		LAW(ours(&facts.record) && facts.told != TRI_YES);
		if (decision == PROMOTE)
			return write_law();
		LAW(facts.record.mode == RECORD_ALONE);
		return alone_law(decision, &facts.record);
	case STEP_SYNCED:
		return synced_law(v);
	case STEP_PROVISION:
		return provision_law(v);
	case STEP_INITIALISE:
	case STEP_LAUNCH:
	case STEP_LAUNCH_BEHIND:
		return launch_law(v);
	case STEP_CUT_TAIL:
		return cut_law(v);
	case STEP_FOLLOW:
		return follow_law(decision, v);
	case STEP_DEFER:
		/* No server could be started now. */
		if (decision == START && (facts.server.state == SERVER_KILLED || facts_disk_hangs(&facts)))
			return nullptr;
		/* What only this node may have is brought back at once. */
		LAW(decision != START || newest()->mode != RECORD_ALONE);
		LAW(decision != START || facts.same_boot == TRI_YES || config.power_safe || facts.damaged == TRI_YES);
		return nullptr;
	case STEP_FORGET_SOURCE:
		return forget_source_law(decision);
	case STEP_SET_ASIDE:
	case STEP_PLACE_COPY:
	case STEP_COPY_POSITION:
	case STEP_DROP_ASIDE:
		return copy_law(decision, v);
	case STEP_HOLD_BINLOGS:
	case STEP_EXPIRE_BINLOGS:
	case STEP_PURGE_BINLOGS:
		return binlogs_law(v->step);
	case STEP_DONATE:
		LAW(server->state == SERVER_UP && server->copy_wanted == TRI_YES && facts.donating == TRI_NO);
		return nullptr;
	case STEP_KILL_SESSIONS:
		LAW(server->waiting_known == TRI_YES &&
		    (server->waiting == 0 || (decision == DEMOTE && facts.stalled == TRI_NO &&
					      (server->writable == TRI_YES || server->agent_writable == TRI_YES))));
		LAW(decision == DEMOTE || server->writable == TRI_NO);
		LAW(decision != MONITOR || facts.local_role == ROLE_REPLICA);
		LAW(v->number == (decision == DEMOTE ? 0 : facts.sessions_left));
		return nullptr;
	case STEP_SEMISYNC_SOURCE_OFF:
		LAW(server->writable == TRI_NO && facts.local_role == ROLE_REPLICA);
		LAW(server->waiting_known == TRI_YES && server->waiting == 0);
		return nullptr;
	case STEP_SHUTDOWN:
		LAW(server->state != SERVER_UP ||
		    (server->waiting == 0 && (server->waiting_known == TRI_YES || facts.deadline_near == TRI_YES)));
		LAW(facts.worker != TRI_YES);
		return nullptr;
	case STEP_CLOSE_WRITES:
		LAW(server->writable == TRI_YES || server->agent_writable == TRI_YES);
		LAW(decision != MONITOR || facts.local_role == ROLE_REPLICA);
		return nullptr;
	case STEP_SEMISYNC_SOURCE:
		LAW(v->number == law_acknowledgers() && v->number > 0);
		return nullptr;
	case STEP_PROMISE:
		LAW(v->number > facts.promised);
		LAW(decision != PROMOTE || facts.marked == TRI_UNKNOWN);
		LAW(decision != PROMOTE || config.instance.clone_max < 2 || somebody_reported_here(v->number));
		/* Afterwards it may be raised to another's, and once more above these. */
		LAW(facts.round_begun == TRI_YES || (v->number > newest()->epoch && v->number > server->data_epoch));
		LAW(server->data_epoch_known == TRI_YES);
		LAW(server->writable == TRI_NO && (decision == PROMOTE || facts.local_role != ROLE_PRIMARY));
		LAW(facts.worker == TRI_NO && facts.filling != TRI_YES);
		LAW(voters() != 2 || facts.synced == TRI_YES);
		return nullptr;
	case STEP_REPORT:
		LAW(facts.round_begun == TRI_YES && facts.promised > 0);
		LAW(server->has_source == TRI_NO || server->receiver == THREAD_STOPPED);
		LAW(server->executed && (server->has_source == TRI_NO || server->received));
		LAW(server->writable == TRI_NO && facts.local_role != ROLE_PRIMARY && facts.worker == TRI_NO);
		LAW(server->data_epoch_known == TRI_YES && facts.filling != TRI_YES);
		return nullptr;
	case STEP_NONE:
		return kept_law();
	case STEP_COUNT:
		return "there is a verdict";
	case STEP_WAIT:
	case STEP_LOOK:
	case STEP_KILL_SERVER:
	case STEP_SEMISYNC_REPLICA:
	case STEP_STOP_RECEIVER:
	case STEP_START_APPLIER:
	case STEP_FORGET_ROLE:
	case STEP_SYSVARS_PRIMARY:
	case STEP_SYSVARS_REPLICA:
		break;
	case STEP_KILL_WORKER: /* a copy goes on, whoever is elected */
		for (size_t i = 0; decision == ROUND && i < facts.peer_count; i++)
			LAW(facts.peers[i].data != TRI_YES && facts.peers[i].role != ROLE_PRIMARY);
		LAW(decision != ROUND || (facts.filling == TRI_NO && !facts.site.name && gtid_set_empty(server->executed)));
		break;
	case STEP_CUT_HOLDERS: /* whoever reads from a server that is not about to be the primary goes on, unless writes wait for it */
		LAW(decision == PROMOTE || str_equal(config.instance.notify_promote, config.instance.node) ||
		    (facts_primary(&facts) && newest()->mode != RECORD_MAJORITY));
		LAW(server->writable == TRI_NO && facts.local_role == ROLE_REPLICA && server->lock && server_drained(server) == TRI_NO);
		break;
	case STEP_NEW_GENERATION:
		LAW(facts.rewrite > REWRITE_NONE || ((facts.mismatch || facts.gap) && facts.diverged_twice == TRI_YES));
		break;
	case STEP_KEEP_IDENTITY:
		LAW(facts_primary(&facts) || facts.site.name);
		break;
	case STEP_STOP_SCHEDULER:
		LAW(facts.server.scheduler == TRI_YES && facts.server.writable == TRI_NO);
		break;
	case STEP_KEEP_ACCOUNTS:
		LAW(decision == MONITOR && facts.server.accounts_lapse == TRI_YES);
		break;
	case STEP_UNTANGLE:
		LAW(facts.local_role == ROLE_REPLICA && facts.grey.tangled == TRI_YES);
		break;
	case STEP_CUT_OUTSIDERS:
		LAW(facts.local_role == ROLE_PRIMARY && facts.server.foreign > 0);
		break;
	case STEP_PUBLISH: /* a monitor that has more to say does it at its end */
		LAW(decision != MONITOR || (facts.server.state == SERVER_DEAD && facts.patience_over != TRI_YES));
		break;
	}
	return nullptr;
}

void judge(enum decision decision)
{
	struct verdict v = decide[decision](&config, &facts);
	const char *broken = step_is_of(decision, v.step) ? step_law(decision, &v) : "a step of this action";

	if (!broken && decision == MONITOR)
		broken = deposed_law(&v);
	bool looks_again = v.step == STEP_WAIT && difference_find(&config, &facts).may_pass && config.instance.interval_ms;
	if (!broken && only_looks(decision) && !looks_again && !(1ul << v.step & (1ul << STEP_DONE | 1ul << STEP_LOOK | 1ul << STEP_PUBLISH)))
		broken = "it only looks";
	if (!broken && v.step == STEP_WAIT && strstr(v.reason, "checking again") &&
	    difference_find(&config, &facts).kind <= DIFFERENCE_NONE)
		broken = "it waits only for a difference that the loop times";
	tried++;
	steps[v.step]++;
	if (!broken)
		return;
	_cleanup_free_ char *line = facts_format(&facts), *record = record_format(&v.record);
	fail_msg("%s of %llu nodes (%s%s) decides %s %s %llu %s %s (%s), but the law says: %s\n%s", decision_names[decision],
		 (unsigned long long)config.instance.clone_max, durability_name(config.durability),
		 config.instance.clustered ? "" : ", no cluster", step_name(v.step), v.target, (unsigned long long)v.number,
		 record ? record : "", v.step == STEP_DONE ? ocf_code_name(v.code) : "", v.reason, broken, line);
}

void judge_monitor(void)
{
	judge(MONITOR);
}
void judge_start(void)
{
	judge(START);
}
void judge_stop(void)
{
	judge(STOP);
}
void judge_promote(void)
{
	judge(PROMOTE);
}
void judge_demote(void)
{
	judge(DEMOTE);
}
void judge_round(void)
{
	judge(ROUND);
}
void judge_follow(void)
{
	judge(FOLLOW);
}
void judge_keep(void)
{
	judge(KEEP);
}
