/* Whole runs of a cluster, with the agent's real decisions (simulation.h). By hand:
 *
 *   tests/unit/test_simulation "without_*"          only the tests of such names
 *   tests/unit/test_simulation 17 2 adaptive        one seed, two voters: its trace
 *   tests/unit/test_simulation 1-100000 3 majority  as many, until a law is broken
 *   tests/unit/test_simulation 17 2 adaptive "hang leaves"   also with these kinds of faults, or "all" (simulation_faults.c)
 *   tests/unit/test_simulation 17 5 adaptive "answers mariadb"   what `systole` allows is done, too; the servers are MariaDB
 *   tests/unit/test_simulation 17 3 majority "power reads guard"   relay logs are not synced; what was read must stay; guards run
 *   tests/unit/test_simulation 17 3 majority "power synced"        they are synced before each acknowledgement
 *   tests/unit/test_simulation 17 3 majority disputes              writes bypass the binary log, and the nodes are compared */
#include "base/parse.h"
#include "core/binlog/gtid.h"
#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"
#include "simulation.h"
#include "unit.h"

static const char *const durabilities[] = {
    [DURABILITY_MAJORITY] = "majority", [DURABILITY_ADAPTIVE] = "adaptive", [DURABILITY_ASYNC] = "async", [DURABILITY_UNSET] = "unset"};

/* The first seed that breaks a law; after the last one: none. */
static uint64_t search(uint64_t seed, uint64_t last, int voters, enum durability durability, const char *also)
{
	while (seed <= last && simulate(seed, voters, durability, also))
		seed++;
	return seed;
}

/* Once more, with every step and its reason. */
static void show(uint64_t seed, int voters, enum durability durability, const char *also)
{
	world.trace = stdout;
	printf("# %llu %d %s%s%s\n", (unsigned long long)seed, voters, durabilities[durability], also ? " " : "", also ? also : "");
	simulate(seed, voters, durability, also);
	world.trace = nullptr;
	fflush(stdout);
}

static void laws_hold_with(enum durability d, int voters, uint64_t seeds, const char *also)
{
	uint64_t seed = search(1, seeds, voters, d, also);
	if (seed > seeds)
		return;
	show(seed, voters, d, also);
	fail_msg("%s. Again: test_simulation %d %d %s%s%s%s", world.violation, (int)seed, voters, durabilities[d], also ? " \"" : "",
		 also ? also : "", also ? "\"" : "");
}

static void laws_hold(int voters, uint64_t seeds, const char *also)
{
	for (enum durability d = DURABILITY_MAJORITY; d <= DURABILITY_ASYNC; d++)
		laws_hold_with(d, voters, seeds, also);
}

TEST(by_default_a_write_is_on_two_of_three_nodes_and_a_pair_goes_on)
{
	laws_hold_with(DURABILITY_UNSET, 3, 500, nullptr);
	laws_hold_with(DURABILITY_UNSET, 5, 100, "mariadb");
	laws_hold_with(DURABILITY_UNSET, 2, 200, nullptr);
	laws_hold_with(DURABILITY_UNSET, 3, 200, "witness");
	laws_hold_with(DURABILITY_UNSET, 4, 200, "leaves resize");
}

TEST(by_command_a_primary_runs_alone_until_a_replica_is_back)
{
	majority_counts.waived_commits = 0;
	laws_hold_with(DURABILITY_UNSET, 3, 500, "run-alone hang");
	laws_hold_with(DURABILITY_MAJORITY, 3, 200, "run-alone witness");
	assert_true(majority_counts.waived_commits > 0);
}

TEST(by_itself_a_copy_ends_that_waits_for_commits_that_wait_for_it)
{
	majority_counts.freed_copies = 0;
	laws_hold_with(DURABILITY_UNSET, 3, 300, "copy-waits reads");
	laws_hold_with(DURABILITY_UNSET, 3, 100, "copy-waits mariadb");
	laws_hold_with(DURABILITY_MAJORITY, 3, 100, "copy-waits witness");
	assert_true(majority_counts.freed_copies > 0);
}

TEST(two_voters_lose_nothing_acknowledged_and_go_on)
{
	laws_hold(2, 1000, nullptr);
}

TEST(three_voters_lose_nothing_acknowledged_and_go_on)
{
	laws_hold(3, 1000, nullptr);
}

TEST(five_voters_lose_nothing_acknowledged_and_go_on)
{
	laws_hold(5, 400, nullptr);
}

/* Kinds of faults: what people do, disks that are gone, servers that cannot be asked. */
#define UPKEEP "leaves optimise semisync disk hang leave"
#define MOST "leaves resize optimise semisync disk mount hang leave"

TEST(upkeep_and_servers_that_cannot_be_asked_change_nothing_of_that)
{
	laws_hold(2, 300, UPKEEP);
	laws_hold(3, 300, UPKEEP);
	laws_hold(4, 200, UPKEEP);
}

TEST(a_server_that_hands_over_nothing_holds_nobody_up)
{
	laws_hold(2, 300, "full");
	laws_hold(3, 300, "full");
	laws_hold(5, 200, "full");
}

#define WITNESS_UPKEEP "witness optimise semisync disk mount hang lock leave full"

TEST(a_pair_with_a_witness_loses_nothing_acknowledged_and_goes_on)
{
	laws_hold(3, 1000, "witness");
	laws_hold(3, 300, WITNESS_UPKEEP);
	laws_hold(3, 200, "witness give-up");
}

TEST(the_replica_takes_over_with_the_witness_and_no_fencing)
{
	for (uint64_t seed = 1; seed <= 100; seed++)
		if (!simulate_witness_failover(seed))
			fail_msg("seed %d: %s", (int)seed, world.violation);
}

TEST(a_witness_can_be_added_replaced_and_removed)
{
	laws_hold(3, 300, "witness witness-add");
	laws_hold(3, 300, "witness witness-attribute");
	laws_hold(4, 300, "witness witness-replace");
}

TEST(what_people_give_up_is_all_that_is_lost)
{
	laws_hold(2, 300, "give-up");
	laws_hold(3, 300, "give-up");
}

TEST(a_power_cut_or_older_data_loses_nothing_unless_that_is_said)
{
	laws_hold(2, 80, "power mariadb");
	laws_hold(3, 150, "power restore");
	laws_hold(3, 80, "power witness");
	laws_hold(5, 40, "power");
	laws_hold(3, 20, "power away");
}

TEST(replicas_that_sync_before_they_acknowledge_lose_nothing_and_need_nobody)
{
	laws_hold(3, 100, "power synced");
	laws_hold(3, 30, "power synced away broken");
	laws_hold(3, 60, "power synced storage late");
	laws_hold(3, 60, "power synced witness");
	laws_hold(3, 60, "power synced restore mariadb");
	laws_hold(5, 30, "power synced");
}

TEST(disks_may_fail_without_a_boot_come_late_or_start_no_server)
{
	laws_hold(3, 80, "power storage");
	laws_hold(3, 40, "power storage mariadb witness");
	laws_hold(3, 60, "power late");
	laws_hold(3, 30, "power late witness");
	laws_hold(3, 15, "power broken");
	laws_hold(3, 10, "power broken witness");
}

TEST(mariadb_may_drop_acknowledged_commits_when_it_rejoins)
{
	laws_hold(3, 100, "mariadb rejoin acks");
	laws_hold(3, 100, "mariadb rejoin witness");
	laws_hold(3, 20, "mariadb rejoin away witness");
}

TEST(what_clients_have_read_stays_and_the_guard_bounds_stale_reads)
{
	laws_hold(3, 100, "reads witness");
	laws_hold(3, 100, "reads guard links");
}

/* Epochs that came twice; elections in which the same nodes took turns for ever, or for which empty nodes were never there all at once; an only
 * instance whose commits were forgotten, by one that had not been away, too; an empty database after a boot without disks; bans that left one old
 * node; a node to be avoided that was the only one fit, and had no turn; a primary of two that waited for one that was banned; a leaf
 * that an election lacked; one voter of two that elected alone while the other was there, and each of two alone, in epochs out of order; a leaf in whose
 * place an old node voted; disks lost and not mounted within seconds of the very first promotion; nodes that came in the place of those that had
 * voted, and were taken for them; a third node that did not know of an epoch that one of two voters had alone; replicas that had
 * received all before they were connected, and acknowledged nothing; a diverged one of two that was three before, for whose mark nobody was left; an
 * only instance that was cut off when it became that; a primary whose last record reached nobody before it became a leaf. */
TEST(seeds_that_have_broken_a_law_before_keep_them)
{
	static const struct {
		uint64_t seed;
		int voters;
		enum durability durability;
		const char *also;
	} once[] = {
	    {13836889, 2, DURABILITY_ADAPTIVE, nullptr},
	    {13810463, 3, DURABILITY_ADAPTIVE, nullptr},
	    {13853793, 4, DURABILITY_ADAPTIVE, nullptr},
	    {20, 5, DURABILITY_MAJORITY, "ban"},
	    {286, 2, DURABILITY_MAJORITY, "resize"},
	    {29, 3, DURABILITY_MAJORITY, "mount"},
	    {724, 3, DURABILITY_ADAPTIVE, "ban"},
	    {86, 2, DURABILITY_MAJORITY, "ban"},
	    {307780, 2, DURABILITY_MAJORITY, MOST},
	    {309843, 4, DURABILITY_MAJORITY, MOST},
	    {275, 2, DURABILITY_ADAPTIVE, "resize leave ban"},
	    {10017662, 2, DURABILITY_ADAPTIVE, "all"},
	    {21101510, 4, DURABILITY_ASYNC, nullptr},
	    {25023617, 3, DURABILITY_MAJORITY, "all"},
	    {25138760, 3, DURABILITY_ADAPTIVE, "all"},
	    {22079968, 3, DURABILITY_ADAPTIVE, "all"},
	    {41011672, 3, DURABILITY_ADAPTIVE, "all"},
	    {25142999, 3, DURABILITY_MAJORITY, "all"},
	    {30134979, 2, DURABILITY_ASYNC, "all"},
	    {46199824, 4, DURABILITY_ADAPTIVE, "all"},
	    {52258361, 4, DURABILITY_ADAPTIVE, "all"},
	    {46249708, 3, DURABILITY_MAJORITY, "all"},
	    {61428153, 3, DURABILITY_MAJORITY, "all"},
	    {60490330, 3, DURABILITY_ADAPTIVE, "all"},
	    {70127917, 3, DURABILITY_MAJORITY, "all"},
	    {70241612, 2, DURABILITY_MAJORITY, "all"},
	    {96080374, 4, DURABILITY_ASYNC, "all"},
	    {101003281, 2, DURABILITY_ADAPTIVE, "all"},
	    {110050881, 4, DURABILITY_ASYNC, nullptr},
	    {1417204129, 5, DURABILITY_ADAPTIVE, nullptr},
	    {46370041, 3, DURABILITY_ADAPTIVE, "all"},
	    {99128, 3, DURABILITY_ADAPTIVE, "witness"},
	    {42, 3, DURABILITY_MAJORITY, "power"},			 /* an empty last primary was awaited, although it was there */
	    {271, 3, DURABILITY_MAJORITY, "power"},			 /* so was one that had become a leaf */
	    {65, 3, DURABILITY_MAJORITY, "mariadb rejoin away witness"}, /* a promotion's own record began the wait anew */
	    {79, 2, DURABILITY_MAJORITY, "power mariadb"},		 /* the last primary tried to fetch a write by hand */
	};
	for (size_t i = 0; i < countof(once); i++)
		if (!simulate(once[i].seed, once[i].voters, once[i].durability, once[i].also))
			fail_msg("%s. Again: test_simulation %d %d %s %s", world.violation, (int)once[i].seed, once[i].voters,
				 durabilities[once[i].durability], once[i].also ? once[i].also : "");
}

/* --- What the rules are for: a decision does not heed what it does not see --- */

static void the_other_is_there(enum kind kind, struct facts *facts)
{
	static char name[] = "silent";
	if (kind == ROUND && facts->peers_known == TRI_YES && facts->peer_count == 0)
		facts->peers[facts->peer_count++] = (struct peer_facts){.name = name};
}

static void nobody_holds_more(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count; i++)
		if (kind == PROMOTE && facts->peers[i].held)
			facts->peers[i].held = facts->peers[i].applied = facts->server.executed;
}

static void the_receiver_is_stopped(enum kind kind, struct facts *facts)
{
	if (kind == ROUND && facts->server.receiver != THREAD_UNKNOWN)
		facts->server.receiver = THREAD_STOPPED;
}

static void all_is_applied(enum kind kind, struct facts *facts)
{
	if (kind != IDLE && facts->server.received)
		facts->server.received = facts->server.executed;
}

static void all_have_stored_the_record(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count; i++)
		if (kind == MONITOR && facts->local_role == ROLE_PRIMARY)
			facts->peers[i].record = facts->record;
}

static void nobody_was_alone(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i <= facts->peer_count; i++) {
		struct record *record = i < facts->peer_count ? &facts->peers[i].record : &facts->record;
		if (facts->local_role == ROLE_REPLICA && kind != IDLE && record->mode == RECORD_ALONE)
			record->mode = RECORD_MAJORITY;
	}
}

static void everybody_named_is_a_leaf(enum kind kind, struct facts *facts)
{
	static char primary[] = SOURCE_PRIMARY;
	if (kind != IDLE && facts->kept_voting == TRI_YES)
		facts->source = primary;
}

static void nobody_has_diverged(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count; i++)
		if (kind != IDLE)
			facts->peers[i].diverged = TRI_NO;
}

static void semisync_is_on(enum kind kind, struct facts *facts)
{
	if (kind == MONITOR && facts->server.replica_on == TRI_NO)
		facts->server.replica_on = TRI_YES;
}

static void an_empty_server_has_all(enum kind kind, struct facts *facts)
{
	world.notes_no_amnesia = true;
	for (size_t i = 0; i < facts->peer_count; i++) {
		struct peer_facts *peer = &facts->peers[i];
		if (kind != PROMOTE || !gtid_set_empty(peer->held))
			continue;
		peer->held = peer->applied = facts->server.executed;
		peer->data = TRI_YES;
	}
}

static void only_who_sees_its_server_sees_others(enum kind kind, struct facts *facts)
{
	if (kind == MONITOR && (facts->server.state == SERVER_BUSY || facts->server.state == SERVER_FROZEN)) {
		facts->peers_known = TRI_NO;
		facts->peer_count = 0;
	}
}

static void nobody_has_left(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count; i++)
		if (kind != IDLE && facts->peers[i].clean == TRI_YES)
			facts->peers[i].clean = TRI_NO;
}

static void only_the_agent_switches_semisync_off(enum kind kind, struct facts *facts)
{
	if (kind == MONITOR)
		facts->released = TRI_YES;
}

static void all_voters_are_alike(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count && kind != IDLE; i++)
		memset(facts->peers[i].record.named, 0, sizeof(facts->peers[i].record.named));
	if (kind != IDLE)
		memset(facts->record.named, 0, sizeof(facts->record.named));
}

static void the_witness_hears_nothing(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i < facts->peer_count && kind != IDLE && facts->local_role == ROLE_REPLICA; i++)
		if (facts->peers[i].role == ROLE_WITNESS && facts->peers[i].record.mode == RECORD_ALONE)
			facts->peers[i].record = facts->record;
}

static void a_marker_needs_no_replica(enum kind kind, struct facts *facts)
{
	if (kind == PROMOTE && facts->marked == TRI_NO && facts->server.source_on == TRI_NO)
		facts->marked = TRI_YES;
}

static void alone_is_always_asked_for(enum kind, struct facts *facts)
{
	facts->alone_asked = TRI_YES;
}

static void a_waiver_never_ends(enum kind, struct facts *facts)
{
	facts->record.waiver = WAIVER_FIRST_COPY;
}

static void no_copy_is_held_up(enum kind, struct facts *facts)
{
	facts->copy_held_up = TRI_NO;
}

static const struct {
	const char *rule;
	void (*lie)(enum kind kind, struct facts *facts);
	int voters;
	enum durability durability;
	const char *also; /* without this kind of fault it would not be seen */
	uint64_t first;	  /* it takes long to be seen: only seeds from this one on are tried */
} broken[] = {
    {"of two, who elects while the other is gone leaves out the epochs that that one may have had", the_other_is_there, 2,
     DURABILITY_ADAPTIVE, "ban", 1800},
    {"a candidate fetches what others have reported", nobody_holds_more, 3, DURABILITY_ADAPTIVE, nullptr, 1},
    {"who reports has stopped receiving", the_receiver_is_stopped, 3, DURABILITY_ADAPTIVE, nullptr, 1},
    {"what was received counts, and is applied before another source is set", all_is_applied, 3, DURABILITY_ADAPTIVE, nullptr, 1},
    {"a majority has stored the record before a primary goes on alone", all_have_stored_the_record, 2, DURABILITY_ADAPTIVE, nullptr, 1},
    {"who took writes alone is the only one that may be promoted", nobody_was_alone, 3, DURABILITY_ADAPTIVE, nullptr, 1},
    {"two nodes at least vote", everybody_named_is_a_leaf, 2, DURABILITY_ADAPTIVE, "leaves", 1},
    {"whoever has diverged is not counted for one that has everything", nobody_has_diverged, 3, DURABILITY_MAJORITY, "optimise", 2400},
    {"semi-sync that was switched off is switched on again", semisync_is_on, 3, DURABILITY_MAJORITY, "semisync", 400},
    {"an empty server has lost what it had acknowledged", an_empty_server_has_all, 3, DURABILITY_MAJORITY, "disk", 6300},
    {"whoever cannot ask its server looks at the others all the same", only_who_sees_its_server_sees_others, 3, DURABILITY_ADAPTIVE, "all",
     11400},
    {"only what the agent has released goes on alone", only_the_agent_switches_semisync_off, 2, DURABILITY_ADAPTIVE, "semisync", 54800},
    {"of two, one that has left in order counts", nobody_has_left, 2, DURABILITY_ADAPTIVE, "leave", 1},
    {"who comes in the place of a voter has not acknowledged what that one has", all_voters_are_alike, 3, DURABILITY_ADAPTIVE, "all",
     17300},
    {"a candidate heeds the witness's record", the_witness_hears_nothing, 3, DURABILITY_ADAPTIVE, "witness", 1400},
    {"a marker without semi-sync proves nothing", a_marker_needs_no_replica, 3, DURABILITY_ADAPTIVE, "witness", 1},
    {"only a person lets one of three run alone", alone_is_always_asked_for, 3, DURABILITY_UNSET, nullptr, 1},
    {"a waiver ends when a replica has caught up", a_waiver_never_ends, 3, DURABILITY_UNSET, nullptr, 1},
    {"commits that hold up a copy are ended", no_copy_is_held_up, 3, DURABILITY_UNSET, "copy-waits", 1},
};

TEST(without_any_one_of_these_rules_a_law_is_broken)
{
	const uint64_t seeds = 20000;
	for (size_t i = 0; i < countof(broken); i++) {
		world.lie = broken[i].lie;
		uint64_t last = broken[i].first + seeds,
			 seed = search(broken[i].first, last, broken[i].voters, broken[i].durability, broken[i].also);
		world.lie = nullptr;
		if (seed > last)
			fail_msg("nothing happens without this rule: %s", broken[i].rule);
		printf("# without \"%s\": seed %d: %s\n", broken[i].rule, (int)seed, world.violation);
	}
}

static void nobody_has_forgotten(enum kind, struct facts *)
{
	world.notes_no_amnesia = true;
}

/* Launches every superseded MariaDB as a replica, and notes no amnesia. */
static void truncation_is_harmless(enum kind kind, struct facts *facts)
{
	nobody_has_forgotten(kind, facts);
	if (facts->tail == TAIL_NONE)
		facts->tail = TAIL_OTHER;
}

static void a_position_is_a_history(enum kind, struct facts *facts)
{
	world.reuses_gtids = true;
	facts->mismatch = nullptr;
	for (size_t i = 0; i < facts->peer_count; i++)
		facts->peers[i].unproved_epoch = 0;
}

static void another_was_the_primary(enum kind kind, struct facts *facts)
{
	for (size_t i = 0; i <= facts->peer_count && kind == PROMOTE && facts->marked == TRI_NO; i++) {
		struct record *record = i < facts->peer_count ? &facts->peers[i].record : &facts->record;
		if (record->mode == RECORD_MAJORITY)
			snprintf(record->primary, sizeof(record->primary), "another");
	}
}

static void replicas_still_follow(enum kind, struct facts *)
{
	world.seems_followed = true;
}

static void only_a_boot_forgets(enum kind, struct facts *)
{
	world.only_boots_count = true;
}

static void acknowledgements_pass(enum kind, struct facts *)
{
	world.holds_nothing = true;
}

static void no_election_waits(enum kind, struct facts *)
{
	world.gives_up_itself = true;
}

/* Finds a run of three voters that ends in this violation with the lie, and keeps all laws without it. */
static void lie_is_found(void (*lie)(enum kind kind, struct facts *facts), const char *also, uint64_t first, const char *violation)
{
	for (uint64_t seed = first; seed < first + 2000; seed++) {
		world.lie = lie;
		simulate(seed, 3, DURABILITY_MAJORITY, also);
		world.lie = nullptr;
		if (!strstr(world.violation, violation))
			continue;
		printf("# \"%s\": seed %d: %s\n", also, (int)seed, world.violation);
		if (!simulate(seed, 3, DURABILITY_MAJORITY, also))
			fail_msg("%s. Again: test_simulation %d 3 majority \"%s\"", world.violation, (int)seed, also);
		return;
	}
	fail_msg("no run with \"%s\" ends in \"%s\"", also, violation);
}

TEST(without_amnesia_markers_or_the_guard_the_losses_of_real_clusters_come_back)
{
	lie_is_found(nobody_has_forgotten, "power", 1, "takes writes without it");
	lie_is_found(nobody_has_forgotten, "restore", 1, "takes writes without it");
	lie_is_found(truncation_is_harmless, "mariadb rejoin witness", 1, "takes writes without it");
	lie_is_found(replicas_still_follow, "guard", 1, "still serves clients");
	lie_is_found(a_position_is_a_history, "mariadb rejoin away witness", 1, "the positions do not show it");
	lie_is_found(another_was_the_primary, "reads witness", 1, "takes writes without it");
}

TEST(without_evidence_of_disks_or_the_wait_for_a_person_writes_are_lost)
{
	lie_is_found(only_a_boot_forgets, "power storage", 1, "takes writes without it");
	lie_is_found(acknowledgements_pass, "power synced", 1, "takes writes without it");
	lie_is_found(no_election_waits, "power late", 1, "has given up writes by itself");
}

static void nothing_was_found_before(enum kind, struct facts *facts)
{
	facts->divergence_noted = TRI_NO;
	facts->divergence = nullptr;
}

/* The resource is unmanaged, nodes are probed, and the primary refuses logins. Every other run has provision=manual. */
TEST(a_diverged_node_gets_no_right_back_without_evidence_and_writes_go_on)
{
	laws_hold(2, 200, "standing");
	laws_hold(3, 400, "standing");
	laws_hold(3, 150, "standing mariadb");
	laws_hold(3, 150, "standing witness");
	laws_hold(5, 60, "standing");
	laws_hold(3, 25, "standing answers");
	lie_is_found(nothing_was_found_before, "standing", 1, "was known to have diverged");
}

/* Shows a loss that the agent does not prevent: see "Limits" in doc/internals/protocol-proof.md. */
TEST(limit_a_write_by_hand_can_take_a_gtid_that_mariadb_has_cut_off)
{
	assert_false(simulate(800, 3, DURABILITY_MAJORITY, "mariadb rejoin away witness"));
	assert_true(world.diverged);
	assert_non_null(strstr(world.violation, "the positions do not show it"));
}

static int by_hand(const char *seeds, const char *voters, const char *durability, const char *also)
{
	uint64_t first = 0, last = 0, count = 0;
	enum durability d = DURABILITY_UNSET;
	while (d && !str_equal(durability, durabilities[d]))
		d--;
	bool range = parse_digits(&seeds, &first) && *seeds == '-' && parse_u64(seeds + 1, first, 1ull << 62, &last);
	if (!first || (*seeds && !range) || !d || !parse_u64(voters, 2, NODES_MAX, &count))
		return fprintf(stderr, "usage: test_simulation SEED[-LAST] 2..%d majority|adaptive|async|unset [KINDS OF FAULTS|all]\n",
			       NODES_MAX);
	uint64_t seed = range ? search(first, last, (int)count, d, also) : first;
	if (!range || seed <= last)
		show(seed, (int)count, d, also);
	if (answers.tried)
		printf("%llu answers were tried\n", (unsigned long long)answers.tried);
	puts(*world.violation ? world.violation : "all laws were kept");
	return *world.violation != '\0';
}

TEST(what_systole_allows_can_be_done_and_no_screen_contradicts_itself)
{
	for (int nodes = 2; nodes <= NODES_MAX; nodes++) {
		laws_hold(nodes, 25, "answers");
		laws_hold(nodes, 25, "answers mariadb");
	}
	laws_hold(3, 25, "answers witness");
	/* A replica has yet to learn who votes, or that the primary has replicas again. */
	assert_true(search(1670, 1670, 3, DURABILITY_ADAPTIVE, "answers mariadb") > 1670);
	assert_true(search(859, 859, 3, DURABILITY_ADAPTIVE, "answers") > 859);
	assert_true(search(2019, 2019, 4, DURABILITY_ASYNC, "answers") > 2019);
	assert_true(answers.tried > 3000);
	answers.boast = true;
	assert_true(search(1, 20, 5, DURABILITY_ADAPTIVE, "answers mariadb") <= 20);
	answers.boast = false;
}

static void no_result_is_a_fact(enum kind, struct facts *facts)
{
	facts->differs = TRI_NO;
}

static void no_dispute_has_turned(enum kind kind, struct facts *facts)
{
	no_result_is_a_fact(kind, facts);
	facts->dispute_turned = TRI_NO;
}

TEST(a_dispute_stays_a_persons_through_failovers_and_switchovers)
{
	dispute_rules = (struct dispute_rules){0};
	for (int nodes = 2; nodes <= NODES_MAX; nodes++) {
		laws_hold_with(DURABILITY_UNSET, nodes, 200, "disputes");
		laws_hold_with(DURABILITY_UNSET, nodes, 100, "disputes optimise mariadb");
	}
	assert_true(dispute_rules.rebuilt > 20 && dispute_rules.refused > 20 && dispute_rules.chosen > 10);
}

/* Expects that some run with disputes breaks a law in these words. */
static void dispute_is_lost(const char *also, const char *words)
{
	uint64_t seed = 1;
	while (seed <= 3000 && (simulate(seed, 3, DURABILITY_UNSET, also) || !strstr(world.violation, words)))
		seed++;
	world.lie = nullptr;
	dispute_rules = (struct dispute_rules){0};
	if (seed > 3000)
		fail_msg("in no run: %s", words);
}

TEST(without_any_one_rule_for_disputes_a_node_loses_its_rows_or_its_bar)
{
	dispute_rules.trusts_any_primary = true;
	dispute_is_lost("disputes", "rows that clients have read");
	dispute_rules.newest_wins = true;
	dispute_is_lost("disputes", "no longer barred");
	world.lie = no_result_is_a_fact;
	dispute_is_lost("disputes", "a switchover goes to");
	world.lie = no_dispute_has_turned;
	dispute_is_lost("disputes optimise mariadb", "is rebuilt unasked");
}

static void no_node_rejoins(enum kind, struct facts *facts)
{
	facts->rejoining = TRI_NO;
}

TEST(a_hiccup_changes_nothing_because_nodes_wait_for_each_other)
{
	unsigned int costly = 0;
	for (uint64_t seed = 1; seed <= 300; seed++) {
		int voters = seed % 2 ? 3 : 5;
		if (!simulate_hiccup(seed, voters))
			fail_msg("seed %d: %s", (int)seed, world.violation);
		world.lie = no_node_rejoins;
		costly += !simulate_hiccup(seed, voters);
		world.lie = nullptr;
	}
	assert_true(costly > 0);
}

/* Runs a story of two sites with each seed, in both modes that promise something, and with both servers. Returns false at the first
 * violation, which it traces if `shows`. */
static bool sites_keep_laws(enum site_story story, uint64_t seeds, bool shows)
{
	for (uint64_t seed = 1; seed <= seeds; seed++) {
		enum durability durability = seed % 2 ? DURABILITY_ADAPTIVE : DURABILITY_MAJORITY;
		enum gtid_flavour flavour = seed / 2 % 2 ? GTID_FLAVOUR_MARIADB : GTID_FLAVOUR_MYSQL;
		if (simulate_sites(seed, durability, flavour, story))
			continue;
		world.trace = shows ? stdout : nullptr;
		simulate_sites(seed, durability, flavour, story);
		world.trace = nullptr;
		printf("# seed %d: %s\n", (int)seed, world.violation);
		return false;
	}
	return true;
}

TEST(sites_are_switched_there_and_back_and_lose_nothing)
{
	site_rules = (struct site_rules){0};
	assert_true(sites_keep_laws(STORY_SWITCH, 200, true));
	assert_int_equal(site_rules.stories_ended, 200);
}

TEST(sites_lose_nothing_of_production_when_a_takeover_is_undone)
{
	site_rules = (struct site_rules){0};
	assert_true(sites_keep_laws(STORY_MISTAKE, 400, true));
	assert_true(site_rules.stories_ended > 200);
	site_rules = (struct site_rules){.promises_nothing = true};
	assert_false(sites_keep_laws(STORY_MISTAKE, 400, false));
	site_rules = (struct site_rules){.promotes_any_history = true};
	assert_false(sites_keep_laws(STORY_MISTAKE, 400, false));
	assert_non_null(strstr(world.violation, "takes writes without it"));
}

/* The same for a forced quorum, of two to five nodes. */
static bool forced_keeps_laws(uint64_t seeds, bool shows)
{
	for (uint64_t seed = 1; seed <= seeds; seed++) {
		enum durability durability = seed % 2 ? DURABILITY_ADAPTIVE : DURABILITY_MAJORITY;
		enum gtid_flavour flavour = seed / 2 % 2 ? GTID_FLAVOUR_MARIADB : GTID_FLAVOUR_MYSQL;
		int count = 2 + (int)(seed / 4 % 4);
		if (simulate_forced(seed, count, durability, flavour))
			continue;
		world.trace = shows ? stdout : nullptr;
		simulate_forced(seed, count, durability, flavour);
		world.trace = nullptr;
		printf("# seed %d: %s\n", (int)seed, world.violation);
		return false;
	}
	return true;
}

TEST(forced_quorum_keeps_what_the_survivors_have_and_writes_go_on)
{
	force_rules = (struct force_rules){0};
	assert_true(forced_keeps_laws(800, true));
	assert_true(force_rules.forced > 300);
	force_rules = (struct force_rules){.stores_no_record = true};
	assert_false(forced_keeps_laws(800, false));
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(by_default_a_write_is_on_two_of_three_nodes_and_a_pair_goes_on),
	    cmocka_unit_test(by_command_a_primary_runs_alone_until_a_replica_is_back),
	    cmocka_unit_test(by_itself_a_copy_ends_that_waits_for_commits_that_wait_for_it),
	    cmocka_unit_test(two_voters_lose_nothing_acknowledged_and_go_on),
	    cmocka_unit_test(three_voters_lose_nothing_acknowledged_and_go_on),
	    cmocka_unit_test(five_voters_lose_nothing_acknowledged_and_go_on),
	    cmocka_unit_test(seeds_that_have_broken_a_law_before_keep_them),
	    cmocka_unit_test(a_pair_with_a_witness_loses_nothing_acknowledged_and_goes_on),
	    cmocka_unit_test(the_replica_takes_over_with_the_witness_and_no_fencing),
	    cmocka_unit_test(a_witness_can_be_added_replaced_and_removed),
	    cmocka_unit_test(what_people_give_up_is_all_that_is_lost),
	    cmocka_unit_test(upkeep_and_servers_that_cannot_be_asked_change_nothing_of_that),
	    cmocka_unit_test(a_server_that_hands_over_nothing_holds_nobody_up),
	    cmocka_unit_test(without_any_one_of_these_rules_a_law_is_broken),
	    cmocka_unit_test(a_power_cut_or_older_data_loses_nothing_unless_that_is_said),
	    cmocka_unit_test(replicas_that_sync_before_they_acknowledge_lose_nothing_and_need_nobody),
	    cmocka_unit_test(disks_may_fail_without_a_boot_come_late_or_start_no_server),
	    cmocka_unit_test(without_evidence_of_disks_or_the_wait_for_a_person_writes_are_lost),
	    cmocka_unit_test(mariadb_may_drop_acknowledged_commits_when_it_rejoins),
	    cmocka_unit_test(what_clients_have_read_stays_and_the_guard_bounds_stale_reads),
	    cmocka_unit_test(without_amnesia_markers_or_the_guard_the_losses_of_real_clusters_come_back),
	    cmocka_unit_test(a_diverged_node_gets_no_right_back_without_evidence_and_writes_go_on),
	    cmocka_unit_test(limit_a_write_by_hand_can_take_a_gtid_that_mariadb_has_cut_off),
	    cmocka_unit_test(what_systole_allows_can_be_done_and_no_screen_contradicts_itself),
	    cmocka_unit_test(a_dispute_stays_a_persons_through_failovers_and_switchovers),
	    cmocka_unit_test(without_any_one_rule_for_disputes_a_node_loses_its_rows_or_its_bar),
	    cmocka_unit_test(a_hiccup_changes_nothing_because_nodes_wait_for_each_other),
	    cmocka_unit_test(sites_are_switched_there_and_back_and_lose_nothing),
	    cmocka_unit_test(sites_lose_nothing_of_production_when_a_takeover_is_undone),
	    cmocka_unit_test(forced_quorum_keeps_what_the_survivors_have_and_writes_go_on),
	};
	if (argc == 2)
		cmocka_set_test_filter(argv[1]);
	return argc >= 4 ? by_hand(argv[1], argv[2], argv[3], argv[4]) : cmocka_run_group_tests(tests, nullptr, nullptr);
}
