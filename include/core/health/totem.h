/* totem.h - reads timeouts and votes from what Corosync's tools print. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct totem {
	uint64_t token_ms;     /* of silence, after which it takes a node for lost */
	uint64_t consensus_ms; /* that it then waits for that node to take part in a new membership */
};

/* Returns the word after the key in the last line that begins with it, or NULL. The caller frees. */
char *printed_value(const char *text, const char *key);
/* Returns a timeout's value, or the fallback if that is NULL or invalid. */
uint64_t totem_time(const char *value, uint64_t fallback_ms);
/* Of what `corosync-cmapctl runtime.config.totem` prints. False: it does not say. */
bool totem_of_cmap(const char *text, struct totem *ret);

#define QUORUM_MEMBERS_MAX 64

/* The votes of Corosync's current members. */
struct quorum_votes {
	uint64_t needed; /* for quorum; 0: not known */
	uint64_t device; /* the votes of the quorum device; 0: there is none */
	struct quorum_member {
		uint64_t id, votes;
		bool has_device; /* the quorum device votes on this member */
	} members[QUORUM_MEMBERS_MAX];
	size_t count;
};

/* Parses the output of `corosync-quorumtool -s`, which may be NULL. */
struct quorum_votes quorum_votes_parse(const char *status);
/* Tells whether the output of `corosync-quorumtool -s` shows that the members have too few votes without this node. */
bool quorum_needs_node(const char *status, const char *node);
