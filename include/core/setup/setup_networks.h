/* setup_networks.h - the nodes' further networks: Corosync's links, and the network for replication. Pure. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "core/setup/nodelist.h"
#include "core/setup/setup.h"

#define COROSYNC_PORT 5405 /* of link 0; each further link has the next one */

/* Parses an answer into one word for each of `count` machines: the same network, as ADDRESS/LENGTH, or each machine's address or name. */
[[nodiscard]] int addresses_parse(const char *text, size_t count, struct words *ret, struct error *err);
/* Returns whether such a word is a network, in which the machine's address is still to be found. */
bool address_is_network(const char *word);

/* The id of the parameter set that has a node's replication_address. Its arguments: the resource, and the node. */
#define REPLICATION_SET_ID "%s-replication-%s"
/* Returns the XML that gives the resource a replication_address on one node, for cibadmin --modify. The caller frees. */
char *replication_address_xml(const char *resource, const char *node, const char *address);
