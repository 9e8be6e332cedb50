/* networks.h - finds the machines' addresses on Corosync's links and on the network for replication, for `systole setup` and `systole add`,
 * and tries the ports there. Only replication_address_set() and _delete() change something. */
#pragma once

#include "cli/job/job.h"
#include "core/setup/setup_networks.h"

/* Replaces the networks in setup->second_link and setup->replication by each machine's address, and checks addresses that were given.
 * Without --ssh it refuses a network, and checks only this machine's address. */
int setup_addresses_find(struct job *job, struct setup *setup);
/* Tries the ports that the new database, and the cluster or link that is to be made, will need. `port` is the server's. */
int setup_ports_check(struct job *job, const struct setup *setup, const struct setup_way *way, uint64_t port);

/* A machine that is to join a running cluster. */
struct newcomer {
	const char *name;
	bool witness;
	char *links[COROSYNC_LINKS]; /* its address on each link; NULL: the cluster has no such link */
	char *replication;	     /* NULL: its name */
};

/* Finds the machine's addresses: those that the cluster has for its name, else those of the request, else its addresses in the networks that
 * `model`, a database node, uses. `corosync` is the text of corosync.conf. */
int newcomer_addresses_find(struct job *job, const char *corosync, const char *model, struct newcomer *newcomer);
/* Tries the ports between the machine and the `others`, which are nodes. `port` is the server's. */
int newcomer_ports_check(struct job *job, const char *corosync, const struct words *others, const struct newcomer *newcomer, uint64_t port);
void newcomer_clear(struct newcomer *newcomer);

/* Returns the replication_address that a rule gives the node by its name, or NULL. The caller frees. */
char *replication_address_find(const struct job *job, const char *node);
/* Gives the node that replication_address, in the rule that it has or in a new one. */
int replication_address_set(struct job *job, const char *node, const char *address);
/* Deletes the rule that setup or replication_address_set() has made for the node, if there is one. */
int replication_address_delete(struct job *job, const char *node);
