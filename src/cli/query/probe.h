/* probe.h - the test client of `systole drill`. It writes numbered rows, and remembers which were acknowledged. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

struct probe {
	struct context *ctx;
	const struct database *database;
	char *address; /* the virtual IP; NULL: each node is tried in turn */
	char *drill;   /* the drill's number, which each row has */
	struct sql *sql;
	size_t tries;
	bool *acknowledged; /* by the rows' numbers */
	size_t sent, count;
	uint64_t last_ms, pause_ms; /* when the last row was acknowledged, and the longest time between two */
	uint64_t epoch;		    /* of the server that it is connected to */
	struct error err;	    /* of the last row that has failed */
};

/* Writes one test row, and tells whether it was acknowledged. After a failure the next call reconnects. */
bool probe_write(struct probe *probe);
/* Counts the acknowledged test rows that are lost, and deletes all if none is. It needs the connection of a successful probe_write(). */
[[nodiscard]] int probe_verify(struct probe *probe, size_t *ret_lost, struct error *err);
void probe_clear(struct probe *probe);
