#include "cli/cib/state.h"

#include "base/str.h"
#include "core/election/decide_witness.h"
#include "core/facts/verdict.h"

/* The released words of db-state. The first row that fits counts. With `goes_on`, details may follow the word. */
static const struct {
	const char *word;
	enum node_state state;
	bool goes_on;
} state_words[] = {
    {STATE_STARTING, NODE_STARTING, true},
    {STATE_PROMOTING, NODE_PROMOTING, true},
    {STATE_WITNESS, NODE_WITNESS, false},
    {STATE_PRIMARY, NODE_PRIMARY, false},
    {STATE_ALONE, NODE_PRIMARY_ALONE, false},
    {"primary, a client holds a lock", NODE_PRIMARY_LOCKED, false},
    {"primary, its disk is slow", NODE_PRIMARY_DISK_SLOW, false},
    {"primary, its disk ", NODE_PRIMARY_DISK_FAILS, true},
    {"primary, it ends no commit", NODE_PRIMARY_STALLED, false},
    {"primary, ", NODE_PRIMARY_UNKNOWN_FAULT, true},
    {"replica", NODE_REPLICA, false},
    {"leaf", NODE_NON_VOTING, false},
    {STATE_SECOND, NODE_FOLLOWS_SITE, false},
    {STATE_ADOPTS, NODE_FOLLOWS_OLD_PRIMARY, false},
    {"catching up", NODE_LAGGING, false},
    {"a client holds a lock", NODE_LOCKED, false},
    {"its disk is slow", NODE_DISK_SLOW, false},
    {"its disk ", NODE_DISK_FAILS, true},
    {"it ends no commit", NODE_STALLED, false},
    {"not connected", NODE_NOT_CONNECTED, false},
    {"broken", NODE_BROKEN, true},
    {STATE_DIVERGED, NODE_DIVERGED, true},
    {STATE_NOT_FILLED, NODE_NOT_FILLED, true},
    {"provisioning", NODE_PROVISIONING, true},
};

enum node_state state_parse(const char *word)
{
	if (str_empty(word))
		return NODE_NO_WORD;
	for (size_t i = 0; i < ARRAY_LENGTH(state_words); i++)
		if (state_words[i].goes_on ? str_starts(word, state_words[i].word) : str_equal(word, state_words[i].word))
			return state_words[i].state;
	return NODE_UNKNOWN_WORD;
}
