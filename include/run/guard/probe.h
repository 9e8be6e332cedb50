/* probe.h - logs in to the primary through its virtual IPs, as a client would, and reads its position. It writes nothing there, so it
 * learns from the server's counters whether the writes of clients fail. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* The results, which follow the primary's epoch in probe_file and in the node's attribute. */
#define PROBE_OK "ok"
#define PROBE_ROLLED_BACK "rolled-back" /* it is reached, and all its writes seem to fail */
#define PROBE_FAILED "failed "	   /* and a message */
#define PROBE_UNPROVED "unproved " /* the same, of an address that this node has never reached: it may have no route there */

struct probe_order {
	struct context *ctx;
	const struct peer_facts *primary;
	const char *addresses; /* with blanks between them; NULL or "": there is no virtual IP */
};

/* Carries out a probe_order, and writes probe_file and probed_file. It takes seconds if it fails, so call it in a process of its own. */
void probe_run(void *data);
