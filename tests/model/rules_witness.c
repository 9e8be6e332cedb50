/* Rule 17: the witness of a pair. It stores and confirms records like any voter (rules_alone.c), and has no server. */
#include "model.h"

/* Promises a candidate's epoch, and reports the newest record with that. */
static void promise(struct expansion *x, unsigned w, unsigned c)
{
	const struct state *s = x->from;
	if (s->nodes[c].role != CANDIDATE || !state_talks(s, w, c) || !state_decides(s, w) || s->nodes[c].epoch <= s->nodes[w].promise)
		return;
	struct state next = *s, unheard;
	struct node *witness = &next.nodes[w], *candidate = &next.nodes[c];
	witness->promise = candidate->epoch;
	unheard = next;
	x->found(x, &(struct step){.action = ACT_PROMISE_ONLY, .node = w, .peer = c, .value = candidate->epoch}, &unheard, SAFE);
	candidate->heard |= 1U << w;
	if (record_rank(witness->record) > record_rank(candidate->record) && !dropped(WITNESS_REPORTS_RECORD))
		record_copy(candidate, witness);
	x->found(x, &(struct step){.action = ACT_WITNESS_PROMISES, .node = w, .peer = c, .value = candidate->epoch}, &next, SAFE);
}

static void take_over(struct state *s, unsigned w, unsigned from)
{
	struct node *witness = &s->nodes[w];
	if (record_rank(s->nodes[from].record) > record_rank(witness->record) && !dropped(WITNESS_TAKES_RECORD))
		record_copy(witness, &s->nodes[from]);
	if (s->nodes[from].promise > witness->promise && !dropped(WITNESS_TAKES_PROMISE))
		witness->promise = s->nodes[from].promise;
	witness->forgot = 0;
}

/* Ends the silence of an emptied witness. Whatever it had promised or confirmed, one of the two database nodes has asked for. One node
 * is enough if it has gone alone under its present record, because the other cannot have been elected since. */
static void meet(struct expansion *x, unsigned w)
{
	const struct state *s = x->from;
	if (!s->nodes[w].forgot)
		return;
	if (state_talks(s, w, 0) && state_talks(s, w, 1)) {
		struct state next = *s;
		take_over(&next, w, 0);
		take_over(&next, w, 1);
		x->found(x, &(struct step){.action = ACT_WITNESS_MEETS_BOTH, .node = w}, &next, SAFE);
	}
	for (unsigned p = 0; p < 2; p++) {
		const struct node *node = &s->nodes[p];
		bool claims = record_alone(node->record) && record_primary(node->record) == p;
		if (!state_talks(s, w, p) ||
		    !(dropped(WITNESS_MEETS_BOTH) || (claims && (node->released || dropped(WITNESS_MEETS_RELEASED)))))
			continue;
		struct state next = *s;
		take_over(&next, w, p);
		x->found(x, &(struct step){.action = ACT_WITNESS_MEETS_ONE, .node = w, .peer = p}, &next, SAFE);
	}
}

static void lose_disk(struct expansion *x, unsigned w)
{
	struct state next = *x->from;
	if (!next.faults || !(model.config->kinds & FAULT_WITNESS_DISK))
		return;
	next.faults--;
	next.nodes[w].up = next.nodes[w].promise = next.nodes[w].record = next.nodes[w].named = 0;
	next.nodes[w].forgot = 1;
	x->found(x, &(struct step){.action = ACT_WITNESS_EMPTIED, .node = w}, &next, SAFE);
}

static void start(struct expansion *x, unsigned w)
{
	struct state next = *x->from;
	if (next.nodes[w].up)
		return;
	next.nodes[w].up = 1;
	x->found(x, &(struct step){.action = ACT_START, .node = w}, &next, SAFE);
}

/* Replaces the witness in two records: the first names none, and the second follows once the replica has stored the first. */
static void replace(struct expansion *x, unsigned p)
{
	const struct node *primary = &x->from->nodes[p], *replica = &x->from->nodes[!p];
	unsigned version = record_version(primary->record) + 1;
	if (primary->role != PRIMARY || record_epoch(primary->record) != primary->epoch || record_alone(primary->record) ||
	    primary->named == 3 || version > model.config->versions)
		return;
	bool stored = state_talks(x->from, p, !p) && record_rank(replica->record) >= record_rank(primary->record);
	if (!primary->named && !stored && !dropped(WITNESS_PLACE_IS_STORED))
		return;
	struct state next = *x->from;
	next.nodes[p].record = record_make(primary->epoch, version, false, p);
	next.nodes[p].named = primary->named ? 0 : 3;
	x->found(x, &(struct step){.action = primary->named ? ACT_WITNESS_DROPPED : ACT_WITNESS_NAMED, .node = p, .peer = 3}, &next, SAFE);
}

void rules_witness(struct expansion *x)
{
	for (unsigned w = 2; w < model.voters && is_witness(w); w++) {
		start(x, w);
		meet(x, w);
		lose_disk(x, w);
		for (unsigned c = 0; c < 2; c++)
			promise(x, w, c);
	}
	for (unsigned p = 0; p < 2 && model.config->witnesses > 1; p++)
		replace(x, p);
}
