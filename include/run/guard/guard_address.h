/* guard_address.h - whether the virtual IP can run on this node. The guard only looks; the monitors act on it. */
#pragma once

#include "run/node/context.h"

struct address_watch {
	unsigned int faulty, well; /* looks in a row that found a fault, or none */
	unsigned int absent;	   /* looks in a row at a primary that lacks an address, although its interface is well */
	bool start_failed;	   /* and Pacemaker has a failed start of it on record here */
};

/* Looks at the interfaces of the virtual IPs, and keeps address_fault_file up to date. Call it once a second. For `places` see
 * struct cluster_clone. */
void address_watch(struct address_watch *watch, struct context *ctx, const char *places, bool primary);
