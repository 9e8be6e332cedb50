/* answer.h - what a node's server has told this command, and what that means for the node. */
#pragma once

#include <stdint.h>

#include "core/facts/facts.h"

enum contact {
	CONTACT_NOT_TRIED = 0, /* for example, this node or this user has no credentials */
	CONTACT_REJECTED,      /* no session came about: a wrong password or certificate, or too many connections */
	CONTACT_REFUSED,       /* nothing listens on the port */
	CONTACT_TIMEOUT,
	CONTACT_ANSWERED,
};

/* Only CONTACT_ANSWERED has the other members. */
struct server_answer {
	enum contact contact;
	enum tri writable;
	enum tri replicates;	       /* the receiver is connected, and the applier runs */
	enum tri semi_sync;	       /* commits wait for acknowledgements */
	uint64_t acknowledgers;	       /* connected replicas that acknowledge */
	uint64_t acknowledgers_needed; /* by each commit */
	uint64_t stuck_s;	       /* for so long a write has waited for its commit, or for a global lock; 0: none does */
};

/* What the answer shows of a node in its role. */
enum sighting {
	SIGHTING_NONE = 0, /* nothing, so only a monitor can vouch for the node */
	SIGHTING_WORKS,
	/* The faults follow. */
	SIGHTING_SILENT, /* no answer, and nothing else shows that the server works */
	SIGHTING_GONE,
	SIGHTING_READ_ONLY,
	SIGHTING_COMMITS_BLOCKED,
	SIGHTING_WRITES_STUCK,
	SIGHTING_SEMI_SYNC_OFF,
	SIGHTING_NOT_REPLICATING,
	SIGHTING_WRITABLE_REPLICA,
};
