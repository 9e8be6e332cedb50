/* Rule 1, and how transactions travel: the server's own work, which goes on without any agent. */
#include "model.h"

int rules_append(struct state *s, unsigned node, bool mark)
{
	unsigned marks = 0;
	for (unsigned i = 0; i < s->count; i++)
		marks += s->entries[i].mark && s->entries[i].epoch == s->nodes[node].epoch;
	if (s->count == ENTRIES_MAX || (mark && marks > 1))
		return -1;
	unsigned i = s->count++;
	s->entries[i] = (struct entry){.mark = mark, .epoch = s->nodes[node].epoch, .status = PENDING, .author = node};
	if (!mark)
		s->entries[i].id = model.config->writes - s->writes + 1;
	if (model.config->numbers)
		gtids_assign(s, node, i);
	s->nodes[node].log |= 1U << i;
	return (int)i;
}

enum violation rules_add(struct state *s, unsigned node, unsigned entry)
{
	bool order = !(s->nodes[node].log >> entry);
	s->nodes[node].log |= 1U << entry;
	if (model.config->kinds & (FAULT_POWER | FAULT_DISK))
		s->pasts[node].relayed |= 1U << entry;
	return order ? SAFE : DIVERGED;
}

void rules_lead(struct state *s, unsigned node)
{
	s->nodes[node].role = PRIMARY;
	if (model.config->truncates)
		s->pasts[node].led = s->nodes[node].epoch;
}

void rules_step_down(struct state *s, unsigned node)
{
	for (unsigned i = 0; i < s->count; i++)
		if (s->entries[i].status == PENDING && s->entries[i].author == node)
			s->entries[i].status = SETTLED;
	s->nodes[node].role = REPLICA;
	s->nodes[node].wait_none = 0;
}

static void write_one(struct expansion *x, unsigned p)
{
	struct state next = *x->from;
	if (next.nodes[p].role != PRIMARY || next.writes == 0)
		return;
	int entry = rules_append(&next, p, false);
	if (entry < 0)
		return;
	next.writes--;
	x->found(x, &(struct step){.action = ACT_WRITE, .node = p, .id = next.entries[entry].id}, &next, SAFE);
}

/* Tells whether the role has left a replica's source and come back to it in this epoch, unknown to the replica. */
static bool has_missed_return(const struct state *s, const struct node *replica, unsigned epoch)
{
	for (unsigned n = 0; n < model.voters; n++) {
		unsigned record = s->nodes[n].record, between = record_epoch(record);
		if (record_primary(record) != replica->source && between >= replica->promise && between < epoch)
			return true;
	}
	return false;
}

/* A receiver takes the next transaction that it lacks, from whatever its source is by now; a primary that wrote it learns of that. */
static void receive(struct expansion *x, unsigned v)
{
	const struct state *s = x->from;
	const struct node *replica = &s->nodes[v];
	unsigned source = replica->source;
	if (source == NOBODY || !state_streams(s, v, source))
		return;
	unsigned missing = s->nodes[source].log & ~replica->log;
	bool ahead = replica->log & ~s->nodes[source].log;
	if (!missing || (ahead && !model.config->accepts_ahead && !dropped(SOURCE_REFUSES_AHEAD)))
		return;
	struct state next = *s;
	unsigned i = (unsigned)__builtin_ctz(missing);
	struct entry *entry = &next.entries[i];
	/* This is a limit of power_safe=false, which the table of mutations shows. Without it, that one trace would hide all others. */
	if (model.forgets && !model.config->power_safe && !dropped(REPLICA_SEES_RETURN) && has_missed_return(s, replica, entry->epoch))
		return;
	enum violation violation = rules_add(&next, v, i);
	bool acks = entry->status == PENDING && entry->author == source && (is_voter(v) || dropped(ACK_VOTERS_ONLY));
	if (acks && model.config->loses_acks) {
		struct state unheard = next;
		struct step step = {.action = ACT_RECEIVE_UNHEARD, .node = v, .peer = source, .id = entry->id, .value = entry->epoch};
		x->found(x, &step, &unheard, violation);
	}
	if (acks)
		entry->acks |= 1U << v;
	if (acks && model.config->power_safe && !dropped(ACK_IS_SYNCED))
		next.pasts[v].relayed = 0;
	enum action action = acks && replica->promise < entry->epoch ? ACT_RECEIVE_UNASKED : ACT_RECEIVE;
	x->found(x, &(struct step){.action = action, .node = v, .peer = source, .id = entry->id, .value = entry->epoch}, &next, violation);
}

/* Rule 1. From here on the client may know that it succeeded. */
static void acknowledge(struct expansion *x, unsigned i)
{
	const struct entry *entry = &x->from->entries[i];
	unsigned p = entry->author;
	if (entry->mark || entry->status != PENDING)
		return;
	if (bits(entry->acks) < (x->from->nodes[p].wait_none ? 0 : model.waits))
		return;
	struct state next = *x->from;
	next.entries[i].status = ACKNOWLEDGED;
	x->found(x, &(struct step){.action = ACT_ACKNOWLEDGE, .node = p, .id = entry->id}, &next, verify_acknowledged(&next, p, i));
}

/* Acknowledges for a voter that has the primary's whole log and still receives (rule 1). */
static void repeat_ack(struct expansion *x, unsigned v)
{
	const struct state *s = x->from;
	unsigned p = s->nodes[v].source;
	if (!model.config->loses_acks || !is_voter(v) || p == NOBODY || s->nodes[p].role != PRIMARY)
		return;
	if (s->nodes[p].log & ~s->nodes[v].log && !dropped(REPEATED_ACK_IS_HELD))
		return;
	struct state next = *s;
	for (unsigned i = 0; i < s->count; i++)
		if (s->entries[i].status == PENDING && s->entries[i].author == p)
			next.entries[i].acks |= 1U << v;
	x->found(x, &(struct step){.action = ACT_REPEAT_ACK, .node = p, .peer = v}, &next, SAFE);
}

/* Lets a client read a transaction that nobody was told of, on the latest primary. A waiting commit is not visible. */
static void read_one(struct expansion *x, unsigned p)
{
	const struct state *s = x->from;
	if (!model.config->reads || s->nodes[p].role != PRIMARY || s->nodes[p].epoch < s->opened)
		return;
	for (unsigned i = 0; i < s->count; i++) {
		if (!(s->nodes[p].log >> i & 1) || s->entries[i].mark || s->entries[i].status == ACKNOWLEDGED ||
		    s->entries[i].epoch == s->nodes[p].epoch)
			continue;
		struct state next = *s;
		next.entries[i].status = ACKNOWLEDGED;
		x->found(x, &(struct step){.action = ACT_READ, .node = p, .id = s->entries[i].id}, &next, SAFE);
	}
}

void rules_acknowledge(struct expansion *x)
{
	for (unsigned i = 0; i < x->from->count; i++)
		acknowledge(x, i);
	for (unsigned n = 0; n < model.nodes; n++) {
		receive(x, n);
		write_one(x, n);
		repeat_ack(x, n);
		read_one(x, n);
	}
}
