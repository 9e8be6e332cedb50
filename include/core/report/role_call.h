/* role_call.h - a call of the administrator's program on_role_change: its arguments, when it may run, and what a node publishes of it.
 * Pure. No decision about data or roles reads any of this. */
#pragma once

#include <stdint.h>

#include "core/facts/facts.h"

enum call_role {
	CALL_UNKNOWN = 0,
	CALL_PRIMARY,
	CALL_REPLICA,
	CALL_STOPPED,
};

enum call_state {
	CALL_PENDING = 0,
	CALL_FAILED,
	CALL_DONE,
};

/* As a line: "ROLE EPOCH STATE STAMP TEXT". */
struct role_call {
	enum call_role role;
	uint64_t epoch;
	enum call_state state;
	uint64_t stamp; /* makes the line of each attempt a new one */
	char *text;	/* the program's path in a request, the last failure or "" in an outcome */
};

/* Returns the program's first argument. */
const char *call_role_name(enum call_role role);
/* Returns the call as a line. The caller frees. */
char *role_call_format(const struct role_call *call);
/* Parses a line, which may be NULL. */
bool role_call_parse(const char *line, struct role_call *ret);
void role_call_clear(struct role_call *call);

/* What a node knows of itself before and during a call for the role primary. */
struct call_facts {
	enum tri primary; /* its local state says so, for the call's epoch, and the server that was promoted runs */
	enum tri quorum;
	enum tri superseded; /* a node has promised a later epoch */
};

/* Returns why the program must not announce this node as the primary now, or NULL. A call that `runs` is not ended for a late answer
 * about the other nodes, because a busy machine would then never finish one. */
const char *why_not_announce(const struct call_facts *facts, bool runs);
/* Returns the time limit of an attempt. It doubles after each timeout, so that a slow provider gets its time in the end. */
uint64_t call_limit_ms(uint64_t timeouts);
/* Returns the pause after so many failed attempts. */
uint64_t call_pause_ms(enum call_role role, uint64_t failures);
