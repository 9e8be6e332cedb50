#include "core/report/role_call.h"

#include <string.h>

#include "base/parse.h"
#include "base/str.h"

enum {
	LIMIT_MS = 30000,
	LIMIT_MAX_MS = 240000,
	PAUSE_MS = 500,
	PAUSE_PRIMARY_MS = 8000, /* clients may be waiting */
	PAUSE_MAX_MS = 30000,
};

static const char *const roles[] = {
    [CALL_UNKNOWN] = "unknown", [CALL_PRIMARY] = "primary", [CALL_REPLICA] = "replica", [CALL_STOPPED] = "stopped"};
static const char *const states[] = {[CALL_PENDING] = "pending", [CALL_FAILED] = "failed", [CALL_DONE] = "done"};

const char *call_role_name(enum call_role role)
{
	return roles[role];
}

char *role_call_format(const struct role_call *call)
{
	return str_printf("%s %llu %s %llu%s%s", roles[call->role], (unsigned long long)call->epoch, states[call->state],
			  (unsigned long long)call->stamp, str_empty(call->text) ? "" : " ", call->text ? call->text : "");
}

/* Reads one of the words and the number after it, and moves *at past both and a blank. */
static bool pair_parse(const char **at, const char *const *words, size_t count, size_t *ret_word, uint64_t *ret_number)
{
	for (size_t i = 0; i < count; i++) {
		size_t length = strlen(words[i]);
		if (!str_starts(*at, words[i]) || (*at)[length] != ' ')
			continue;
		*at += length + 1;
		if (!parse_digits(at, ret_number) || (**at && **at != ' '))
			return false;
		*at += **at == ' ';
		*ret_word = i;
		return true;
	}
	return false;
}

bool role_call_parse(const char *line, struct role_call *ret)
{
	size_t role, state;
	uint64_t epoch, stamp;
	if (!line || !pair_parse(&line, roles, countof(roles), &role, &epoch) || role == CALL_UNKNOWN ||
	    !pair_parse(&line, states, countof(states), &state, &stamp))
		return false;
	*ret = (struct role_call){
	    .role = (enum call_role)role, .epoch = epoch, .state = (enum call_state)state, .stamp = stamp, .text = str_dup(line)};
	return true;
}

void role_call_clear(struct role_call *call)
{
	str_set(&call->text, nullptr);
}

const char *why_not_announce(const struct call_facts *facts, bool runs)
{
	if (facts->primary != TRI_YES)
		return "this node is no longer the primary";
	if (facts->quorum != TRI_YES)
		return facts->quorum == TRI_NO ? "this node has no quorum" : "Corosync does not answer";
	if (facts->superseded == TRI_YES)
		return "the other nodes have held an election";
	return facts->superseded == TRI_NO || runs ? nullptr : "Pacemaker does not answer";
}

static uint64_t doubled(uint64_t first, uint64_t times, uint64_t most)
{
	return times < 16 && first << times < most ? first << times : most;
}

uint64_t call_limit_ms(uint64_t timeouts)
{
	return doubled(LIMIT_MS, timeouts, LIMIT_MAX_MS);
}

uint64_t call_pause_ms(enum call_role role, uint64_t failures)
{
	return doubled(PAUSE_MS, failures ? failures - 1 : 0, role == CALL_PRIMARY ? PAUSE_PRIMARY_MS : PAUSE_MAX_MS);
}
