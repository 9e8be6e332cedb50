/* local_node.h - tells whether a name means this machine. A node's name need not be its host name. */
#pragma once

#include "cli/view/overview.h"

/* Returns whether the name is this machine's. Pacemaker decides for the nodes of its cluster. Any other name is compared with the host name and
 * with the addresses of the local interfaces. */
bool node_is_here(const char *node);
/* Returns whether the cluster has a node of this name. */
bool node_is_known(const char *name);
/* Returns the name of the only node for which this is short, as db1 is for db1.example.com. Any other name, or NULL, is returned as it is. */
const char *node_name_complete(const char *name);
/* Returns this node's name in the cluster, or the host name outside of one. */
const char *local_node_name(void);
/* Returns whether two names or addresses are equal, or resolve to a common address. */
bool hosts_are_same(const char *one, const char *other);

/* Builds the environment that Pacemaker would give an action of the database on this node. Free it with argv_free(). */
char **environment_make(const struct database *database);
/* Tells whether this node is the witness of a database. It then has no server, and no credentials with which to ask one. */
bool witness_is_here(const struct database *database);
#define RUN_ON_DATABASE_NODE "this node is the witness, and cannot log in to a server. Run this on a database node"
