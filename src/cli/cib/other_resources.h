/* other_resources.h - what the cluster's other resources mean for a failover. Pacemaker plans nothing new while it starts or stops any of
 * them, on whichever node. Pure. */
#pragma once

#include <libxml/tree.h>
#include <stdint.h>

struct slow_resource {
	char *name;	    /* NULL: there is none */
	const char *action; /* "start" or "stop" */
	uint64_t limit_ms;  /* the timeout of that action */
	uint64_t took_ms;   /* the longest start or stop that Pacemaker has on record */
	bool is_tied;	    /* a database, or by a group or a constraint to others, which would be blocked if it were unmanaged */
	size_t others;	    /* how many further resources could hold up a failover */
};
/* Returns the resource that may hold up a failover for longest. Addresses and fencing devices do not count, because a failover needs them.
 * Neither does what Pacemaker does not manage, or keeps stopped. The caller frees the name. */
struct slow_resource slowest_resource(xmlDoc *cib, const char *database);
