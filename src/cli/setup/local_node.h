/* local_node.h - tells whether a name means this machine. A node's name need not be its host name. */
#ifndef SYSTOLE_CLI_SETUP_LOCAL_NODE_H
#define SYSTOLE_CLI_SETUP_LOCAL_NODE_H

#include <stdbool.h>

/* Returns whether the name is this machine's. Pacemaker decides for the nodes of its cluster. Any other name is compared with the host name and
 * with the addresses of the local interfaces. */
bool node_is_here(const char *node);
/* Returns whether this corosync.conf is the one-node cluster of Debian's package, which no other machine can join. */
bool corosync_is_alone(const char *corosync);

#endif
