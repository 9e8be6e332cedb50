/* MariaDB's GTIDs: a server's id, and the number after the last one in its log. A log that has gone back gives a number again. */
#include "model.h"

static unsigned highest_number(const struct state *s, unsigned log)
{
	unsigned number = 0;
	for (unsigned i = 0; i < s->count; i++)
		if (log >> i & 1 && s->numbers[i] > number)
			number = s->numbers[i];
	return number;
}

void gtids_assign(struct state *s, unsigned node, unsigned entry)
{
	unsigned last = highest_number(s, s->nodes[node].log);
	if (s->pasts[node].cut_number > last)
		last = s->pasts[node].cut_number;
	s->numbers[entry] = (uint8_t)(last + 1);
	s->pasts[node].written |= 1U << entry;
}

void gtids_note_cut(struct state *s, unsigned node, unsigned cut)
{
	unsigned number = highest_number(s, cut);
	if (number > s->pasts[node].cut_number && !dropped(MARK_SKIPS_CUT_NUMBERS))
		s->pasts[node].cut_number = number;
}

/* Returns every entry that has the GTID of one in `log`. */
static unsigned with_same_gtids(const struct state *s, unsigned log)
{
	unsigned same = log;
	for (unsigned n = 0; n < model.voters; n++)
		for (unsigned mine = log & s->pasts[n].written; mine; mine &= mine - 1)
			for (unsigned i = 0; i < s->count; i++)
				if (s->pasts[n].written >> i & 1 && s->numbers[i] == s->numbers[__builtin_ctz(mine)])
					same |= 1U << i;
	return same;
}

bool gtids_are_reused(const struct state *s)
{
	for (unsigned n = 0; n < model.voters; n++)
		if (with_same_gtids(s, s->nodes[n].log) != s->nodes[n].log)
			return true;
	return false;
}

bool gtids_hide_divergence(const struct state *s, unsigned node, unsigned primary)
{
	unsigned mine = s->nodes[node].log, theirs = s->nodes[primary].log, marks = 0;
	if (!(mine & ~theirs) || mine & ~with_same_gtids(s, theirs))
		return false;
	for (unsigned i = 0; i < s->count; i++)
		marks |= (unsigned)s->entries[i].mark << i;
	unsigned foreign = marks & mine & ~theirs, lacked = marks & theirs & ~mine & with_same_gtids(s, mine);
	return !foreign && (!lacked || dropped(MARKS_ARE_COMPARED));
}
