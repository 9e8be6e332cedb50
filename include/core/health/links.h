/* links.h - which of Corosync's links are down or lose packets, by the counters of its pings. Pure. */
#pragma once

#include <stdint.h>

enum {
	LINKS_NODES_MAX = 32,
	LINKS_PER_NODE = 8, /* as many as Corosync has */
};

struct link {
	uint64_t pings, pongs;
	unsigned int losses; /* rises with each sample that has lost some, and falls with the others */
};

struct links {
	struct link to[LINKS_NODES_MAX][LINKS_PER_NODE];
	bool lossy; /* one of them loses packets */
};

/* Takes the next sample, which is what corosync-cmapctl prints of `nodelist` and of knet's `statistics`. Returns a message about the bad
 * links of the node `self`, or "". A node that no link reaches may be off, so it is named only if the membership `flaps`. The caller frees. */
char *links_judge(struct links *links, const char *nodelist, const char *statistics, const char *self, bool flaps);
