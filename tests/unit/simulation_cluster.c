/* Corosync and Pacemaker: who is in the majority, and which action runs where and when. */
#include "core/election/decide_score.h"
#include "core/facts/facts.h"
#include "simulation.h"

/* As src/io/cluster/cluster_instances.c counts them: that one is left only an administrator says. */
uint64_t instances(void)
{
	uint64_t may_run = 0;
	for (const struct node *node = world.nodes; node < world.end; node++)
		may_run += node->absence != BANNED;
	return world.resized || may_run < 2 ? world.clone_max : may_run;
}

unsigned int leaves_of(unsigned int wanted, uint64_t clone_max)
{
	unsigned int leaves = 0, before = (unsigned int)__builtin_popcount(world.witnesses);
	wanted &= ~world.witnesses;
	for (unsigned int bit = 1; bit <= wanted; bit <<= 1)
		if (wanted & bit && before++ + 2 < clone_max)
			leaves |= bit;
	return leaves;
}

bool has_left(const struct node *node)
{
	return node->absence == LEFT && node->resource == STOPPED;
}

bool has_quorum(const struct node *node)
{
	int members = 0;
	for (struct node *other = world.nodes; other < world.end; other++)
		members += nodes_meet(node, other);
	return world.count == 2 || members > world.count / 2;
}

bool is_member(const struct node *node)
{
	return node->up && !node->isolated && !has_left(node) && has_quorum(node);
}

/* What its instance did last may still be under way: that ends, too. */
static void leave(struct node *node)
{
	if (node->shown.name)
		trace("%s has left", node->name);
	node->action = node->worker = (struct action){0};
	node->shown = (struct peer_facts){0};
	node->facts.synced = TRI_NO;
	node->score = SCORE_NONE;
}

static void notify(struct node *node)
{
	bool round = world.phase == BEFORE_PROMOTION;
	node->notified = false;
	if (world.settled == NEVER && chance(8))
		trace("%s: a notification is lost", node->name);
	else if (!round && world.read && node->settled)
		trace("%s: nothing is left to do after the promotion", node->name);
	else if (round || (node->facts.server.state == SERVER_UP && node->facts.local_role == ROLE_REPLICA && !node->worker.kind))
		action_begin(node, round ? ROUND : FOLLOW, world.candidate);
	node->settled = false;
}

/* One action at a time. Monitors run also where nobody decides. */
static void node_act(struct node *node)
{
	bool promotes = world.phase == PROMOTION && node == world.candidate;
	if (has_left(node))
		leave(node);
	if (node->absence && node->resource == STOPPED)
		node->notified = false;
	if (!node->up || node->action.kind || promotes || (node->absence && node->resource == STOPPED))
		return;
	bool is_acted_on = is_member(node) && !is_unmanaged();
	if ((node->recovers || node->absence) && is_acted_on)
		action_begin(node, node->resource != PROMOTED ? STOP : node->leaves_role ? DEMOTE : LEAVE, nullptr);
	else if (node->resource == STOPPED && is_acted_on)
		action_begin(node, START, nullptr);
	else if (node->notified && is_member(node))
		notify(node);
	else if (node->resource != STOPPED && world.now >= node->monitor_at)
		action_begin(node, MONITOR, nullptr);
}

static void phase_begin(enum phase phase)
{
	world.phase = phase;
	for (struct node *node = world.nodes; node < world.end; node++)
		node->notified = node->resource == UNPROMOTED && is_member(node) && phase != QUIET;
}

static bool notifications_over(void)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		if ((node->notified && is_member(node)) || node->action.kind == ROUND || node->action.kind == FOLLOW)
			return false;
	return true;
}

/* The best score, when all that runs or should run is settled, and whoever was lost is fenced. */
static void elect(void)
{
	struct node *best = nullptr;
	for (struct node *node = world.nodes; node < world.end; node++) {
		enum kind kind = node->action.kind;
		if (world.fencing && node->up && node->isolated)
			return;
		if (!is_member(node) || (node->absence && node->resource == STOPPED && kind != STOP))
			continue;
		if (node->recovers || node->absence || node->resource == STOPPED || kind == START || kind == STOP || kind == DEMOTE)
			return;
		if (world.only && node != world.only)
			continue;
		if (node->score > 0 && (!best || node->score > best->score || (node->score == best->score && chance(2))))
			best = node;
	}
	if (!world.only && world.wanted && is_member(world.wanted) && world.wanted->score > 0)
		best = world.wanted;
	world.wanted = nullptr;
	if (!best)
		return;
	trace("Pacemaker chooses %s", best->name);
	world.candidate = best;
	phase_begin(BEFORE_PROMOTION);
}

static void switch_over(struct node *primary)
{
	struct node *wanted = world.wanted;
	if (wanted == primary)
		world.wanted = nullptr;
	else if (!wanted || wanted->resource != UNPROMOTED || !is_member(wanted) || wanted->score <= 0 || primary->action.kind)
		return;
	else if (world.disputes && !switchover_goes_on(wanted, primary))
		world.wanted = nullptr;
	else
		action_begin(primary, DEMOTE, nullptr);
}

static void roles_compare(void)
{
	struct node *primary = nullptr;
	for (struct node *node = world.nodes; node < world.end; node++) {
		if (node->resource != PROMOTED || node->recovers || !is_member(node))
			continue;
		/* Two partitions have become one. Which of both is demoted is Pacemaker's choice. */
		if (primary)
			(chance(2) ? node : primary)->recovers = true;
		primary = node;
	}
	if (world.barred && primary && !primary->action.kind)
		action_begin(primary, DEMOTE, nullptr);
	if (world.barred)
		return;
	if (primary)
		switch_over(primary);
	else
		elect();
}

static void promotion_begin(void)
{
	struct node *candidate = world.candidate;
	/* Its score has called this off. */
	if (!is_member(candidate) || candidate->resource != UNPROMOTED || candidate->recovers || candidate->absence ||
	    candidate->score <= 0 || candidate->gives_way || world.barred) {
		phase_begin(QUIET);
	} else if (!candidate->action.kind) {
		world.phase = PROMOTION;
		action_begin(candidate, PROMOTE, candidate);
	}
}

void cluster_act(void)
{
	for (struct node *node = world.nodes; node < world.end; node++)
		node_act(node);
	switch (world.phase) {
	case QUIET:
		if (!is_unmanaged())
			roles_compare();
		return;
	case BEFORE_PROMOTION:
		if (notifications_over())
			promotion_begin();
		return;
	case PROMOTION:
		if (world.candidate->action.kind != PROMOTE)
			phase_begin(QUIET);
		return;
	case AFTER_PROMOTION:
		if (notifications_over())
			phase_begin(QUIET);
		return;
	}
}

void cluster_hears(struct node *node, enum kind kind, enum ocf_code code)
{
	bool promoted = code == OCF_RUNNING_PROMOTED || code == OCF_DEGRADED_PROMOTED;
	bool well = promoted || code == OCF_SUCCESS || code == OCF_DEGRADED;
	if (kind == START && well)
		node->resource = UNPROMOTED;
	if (kind == STOP && well) {
		node->resource = STOPPED;
		node->recovers = false;
	}
	if (kind == MONITOR) {
		node->recovers = node->recovers || !well || promoted != (node->resource == PROMOTED);
		node->monitor_at = world.now + (promoted ? 1 : 2) * SECOND;
	} else if (kind == START || kind == PROMOTE || kind == DEMOTE) {
		node->clone_max = world.clone_max;
	}
	node->leaves_role = kind == LEAVE;
	if (kind == DEMOTE) {
		node->resource = UNPROMOTED;
		node->left_killed = node->hung == SERVER_KILLED ? world.now : 0;
		node->recovers = node->recovers || !well || node->facts.server.state != SERVER_UP;
	}
	if (kind == PROMOTE) {
		node->resource = PROMOTED;
		node->recovers = !well;
		phase_begin(well ? AFTER_PROMOTION : QUIET);
	}
}
