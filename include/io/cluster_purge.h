/* cluster_purge.h - has Pacemaker's controllers forget a node. It is for commands: the agent never changes who is a member. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* Returns when this node's controller has read the request, which it passes on to all. `crm_node --remove` does not wait for that, so on a
 * busy machine its request is nearly always dropped. */
[[nodiscard]] int cluster_node_purge(const char *name, uint64_t deadline_ms, struct error *err);
