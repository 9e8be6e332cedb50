/* Rule 18: how a node loses transactions that it had, and which reports prove that an election misses none. */
#include "model.h"

static unsigned without_last(unsigned log)
{
	return log & ~(1U << (31 - __builtin_clz(log)));
}

static unsigned epoch_known(const struct node *node)
{
	return node->promise > record_epoch(node->record) ? node->promise : record_epoch(node->record);
}

/* Notes an amnesia. A second one keeps the graver cause and the later epoch. */
static void amnesia_begin(struct past *past, unsigned cause, unsigned epoch)
{
	unsigned before = past->amnesia & AMNESIA_EPOCH;
	past->amnesia = (past->amnesia & AMNESIA_DATA) | cause | (epoch > before ? epoch : before);
}

/* Takes the step once for each end of the log that can be lost, which is every end within `losable`, also the empty one. */
static void lose_each_end(struct expansion *x, const struct state *s, struct step step, unsigned losable)
{
	unsigned whole = s->nodes[step.node].log;
	for (unsigned log = whole; log && !(whole & ~log & ~losable); log = without_last(log)) {
		struct state next = *s;
		next.nodes[step.node].log = log;
		if (step.action == ACT_TRUNCATE)
			gtids_note_cut(&next, step.node, whole & ~log);
		x->found(x, &step, &next, SAFE);
	}
}

/* Cuts a node's power. The binary log is synced, and the relay log is not. So a primary forgets nothing. */
static void lose_power(struct expansion *x, unsigned n)
{
	if (!(model.config->kinds & FAULT_POWER) || !x->from->faults || !x->from->nodes[n].up)
		return;
	struct state next = *x->from;
	next.faults--;
	rules_stop_node(&next, n);
	next.pasts[n].relayed = 0;
	if (x->from->nodes[n].role != PRIMARY && !model.config->power_safe && !dropped(POWER_CUT_IS_AMNESIA))
		amnesia_begin(&next.pasts[n], 0, epoch_known(&next.nodes[n]));
	lose_each_end(x, &next, (struct step){.action = ACT_LOSE_POWER, .node = n}, x->from->pasts[n].relayed);
}

/* Fails a node's disk, which is mounted again without a boot. The same is lost, and nobody has attested a last sync. */
static void lose_disk(struct expansion *x, unsigned n)
{
	if (!(model.config->kinds & FAULT_DISK) || !x->from->faults || !x->from->nodes[n].server)
		return;
	struct state next = *x->from;
	next.faults--;
	rules_stop_server(&next, n);
	next.pasts[n].relayed = 0;
	if (x->from->nodes[n].role != PRIMARY && !model.config->power_safe && !dropped(DISK_FAILURE_IS_AMNESIA))
		amnesia_begin(&next.pasts[n], 0, epoch_known(&next.nodes[n]));
	lose_each_end(x, &next, (struct step){.action = ACT_LOSE_DISK, .node = n}, x->from->pasts[n].relayed);
}

/* Boots a machine that cannot report its log: the disk is mounted only with a later start, or the server never starts. */
static void boot_badly(struct expansion *x, unsigned n)
{
	if (!(model.config->kinds & FAULT_BOOT) || x->from->nodes[n].up)
		return;
	struct state empty = *x->from, broken = *x->from;
	empty.nodes[n].up = empty.pasts[n].unmounted = 1;
	x->found(x, &(struct step){.action = ACT_BOOT_EMPTY, .node = n}, &empty, SAFE);
	broken.nodes[n].up = broken.pasts[n].broken = 1;
	x->found(x, &(struct step){.action = ACT_BOOT_BROKEN, .node = n}, &broken, SAFE);
}

/* Gives a node older data. Its local file stays, and shows that the node had more. */
static void restore(struct expansion *x, unsigned n)
{
	if (!(model.config->kinds & FAULT_RESTORE) || !x->from->faults)
		return;
	struct state next = *x->from;
	next.faults--;
	rules_stop_node(&next, n);
	next.nodes[n].log = without_last(next.nodes[n].log);
	next.pasts[n].relayed = next.pasts[n].crashed = 0;
	if (!dropped(RESTORE_IS_AMNESIA))
		amnesia_begin(&next.pasts[n], AMNESIA_DATA, epoch_known(&next.nodes[n]));
	lose_each_end(x, &next, (struct step){.action = ACT_RESTORE, .node = n}, ~0U);
}

/* Launches a crashed MariaDB primary as a replica. The server drops every commit that InnoDB had only prepared, acknowledged or not.
 * The agent avoids this launch where it can. Here it may always happen, so no safety depends on that. */
static void launch_truncating(struct expansion *x, unsigned n, unsigned p)
{
	const struct state *s = x->from;
	if (!s->pasts[n].crashed || s->pasts[n].broken || s->nodes[p].role != PRIMARY || s->nodes[p].epoch <= s->pasts[n].led)
		return;
	struct state next = *s;
	unsigned prepared = 0;
	for (unsigned i = 0; i < s->count; i++)
		prepared |= (unsigned)(s->entries[i].epoch == s->pasts[n].led) << i;
	next.nodes[n].up = next.nodes[n].server = next.nodes[n].joined = 1;
	if (!dropped(TRUNCATION_IS_AMNESIA))
		amnesia_begin(&next.pasts[n], AMNESIA_DATA, s->pasts[n].led);
	lose_each_end(x, &next, (struct step){.action = ACT_TRUNCATE, .node = n, .peer = p}, prepared);
}

static bool has_caught_up(const struct state *s, unsigned n, unsigned p)
{
	if (p == n || s->nodes[p].role != PRIMARY || !state_streams(s, n, p))
		return false;
	if (s->nodes[p].epoch < state_promised(s, n) && !dropped(CATCHES_UP_WITH_CURRENT))
		return false;
	unsigned lacked = s->nodes[p].log & ~s->nodes[n].log;
	/* MySQL's position leaves out the commits that wait. That is a limit of power_safe=false where they wait for two replicas. */
	bool omits_waiting = model.waits == 1 || model.config->power_safe || dropped(CATCHES_UP_WITH_WAITING);
	for (unsigned i = 0; i < s->count && omits_waiting; i++)
		if (s->entries[i].status == PENDING && bits(s->entries[i].acks) < model.waits)
			lacked &= ~(1U << i);
	return !lacked || dropped(CATCHES_UP_FULLY);
}

static void amnesia_end(struct expansion *x, unsigned n)
{
	const struct state *s = x->from;
	unsigned epoch = s->pasts[n].amnesia & AMNESIA_EPOCH;
	if (!epoch || !s->nodes[n].server)
		return;
	bool ends = dropped(MARK_ENDS_NO_AMNESIA) && state_data_epoch(s, s->nodes[n].log) > epoch;
	for (unsigned p = 0; p < model.voters; p++)
		ends = ends || has_caught_up(s, n, p);
	if (!ends)
		return;
	struct state next = *s;
	next.pasts[n].amnesia = 0;
	if (model.config->power_safe && !dropped(CATCH_UP_IS_SYNCED))
		next.pasts[n].relayed = 0;
	x->found(x, &(struct step){.action = ACT_VOUCH_AGAIN, .node = n}, &next, SAFE);
}

bool amnesia_proof(unsigned reporters, unsigned reports, unsigned record)
{
	unsigned databases = model.voters - model.config->witnesses, last = record_primary(record), vouching = 0;
	reporters &= (1U << databases) - 1;
	bool has_last = reporters >> last & 1 && (!(report_of(reports, last) & AMNESIA_DATA) || dropped(LAST_PRIMARY_IS_WHOLE));
	if (dropped(LAST_PRIMARY_PROVES))
		has_last = false;
	bool any_epoch = dropped(LAST_PRIMARY_COVERS_ITS_EPOCH) || (dropped(ALONE_COVERS_ITS_EPOCH) && record_alone(record));
	for (unsigned n = 0; n < databases; n++) {
		unsigned epoch = report_of(reports, n) & AMNESIA_EPOCH;
		vouching += reporters >> n & 1 && (!epoch || (has_last && (epoch <= record_epoch(record) || any_epoch)));
	}
	if (record_alone(record) && !has_last && !dropped(ALONE_NEEDS_ITS_DATA))
		return false;
	return vouching >= (databases > 2 ? model.sets : 1) || (has_last && bits(reporters) == databases);
}

void rules_amnesia(struct expansion *x)
{
	for (unsigned n = 0; n < model.voters && !is_witness(n); n++) {
		lose_power(x, n);
		lose_disk(x, n);
		boot_badly(x, n);
		restore(x, n);
		amnesia_end(x, n);
		for (unsigned p = 0; p < model.voters; p++)
			launch_truncating(x, n, p);
	}
}
