/* probe.h - a client that writes a row now and again, and remembers which were acknowledged. */
#ifndef SYSTOLE_CLI_QUERY_PROBE_H
#define SYSTOLE_CLI_QUERY_PROBE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "cli/view/overview.h"
#include "run/node/context.h"

struct probe {
	struct context *ctx;
	const struct database *database;
	char *address; /* the virtual IP; NULL: each node is tried in turn */
	char *drill;   /* a number that its rows have */
	struct sql *sql;
	size_t tries;
	bool *acknowledged; /* by the rows' numbers */
	size_t sent, count;
	uint64_t last_ms, pause_ms; /* of the last acknowledgement, and the longest time between two */
	uint64_t epoch;		    /* of the server that it is connected to */
	struct error err;	    /* of the last row that has failed */
};

/* One row, on a new connection where the last one has failed. True: it was acknowledged. */
bool probe_write(struct probe *probe);
/* *ret_lost: acknowledged rows that the server lacks. Where there are none, all rows are deleted. */
int probe_verify(struct probe *probe, size_t *ret_lost, struct error *err);
void probe_clear(struct probe *probe);

#endif
