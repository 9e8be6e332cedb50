/* nodelist.h - reads the text of a corosync.conf, which may be NULL, and makes one without some nodes. Pure. */
#pragma once

#include "core/health/totem.h"

#define COROSYNC_LINKS 8

struct corosync_facts {
	size_t nodes;
	bool alone; /* it is the one-node cluster of Debian's package, which no other machine can join */
	bool has_device, has_second_link;
	bool has_other_votes; /* a node has not exactly one vote, or fewer are expected than there are nodes */
	struct totem totem; /* of a Corosync that is started with this file */
};

struct corosync_facts corosync_facts(const char *text);
/* Returns the last value of a key in its sections, such as "/totem/keyfile", or NULL. The caller frees. */
char *corosync_value(const char *text, const char *path);
/* Returns whether a node of corosync.conf has this name, or this address on its first link. */
bool corosync_lists(const char *text, const char *node);
/* Returns the node's address on a link of corosync.conf, or NULL. The caller frees. */
char *corosync_link_address(const char *text, const char *node, unsigned int link);
/* Returns the names of the nodes, each followed by a blank. A node without a name is known by its first address. The caller frees. */
char *nodelist_names(const char *text);
/* Returns the addresses of all links of a node as they are written, each followed by a blank. The caller frees. */
char *nodelist_addresses(const char *text, const char *node);
/* Returns the file without the nodes of the list `lost`. It has a higher config_version, and no quorum device or option that was made for
 * the old number of nodes. Two nodes get two_node only if they are `fenced`, because each then has quorum in a split. The caller frees. */
char *nodelist_without(const char *text, const char *lost, bool fenced);
/* Returns the file without the section of one node, and otherwise unchanged. So the nodes of a cluster may have either file for a while, and
 * two that are left of three still need each other for quorum. The caller frees. */
char *nodelist_vacated(const char *text, const char *node);
/* Returns the file without the option two_node. The caller frees. */
char *corosync_without_two_node(const char *text);
