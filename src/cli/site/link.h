/* link.h - what each of two sites needs to be linked to the other: an address for reads, the ticket's constraint, and parameters. */
#pragma once

#include "cli/job/job.h"

/* The address at which the other site reaches this one. */
struct site_address {
	char *host;   /* an IP address, or a name */
	char *prefix; /* its length; NULL: that of the network */
	bool missing; /* no resource has it yet */
};

/* Returns the IP address of the database's first address for reads, or NULL. The caller frees. */
char *reads_address_find(const struct job *job);
/* Parses an address as the option `option` has it, with or without a prefix length. The caller clears. */
int site_address_parse(struct job *job, const char *option, const char *typed, struct site_address *ret);
/* Takes the option --address, or else the address for reads that the cluster has. Refuses one that would have to be created and cannot. */
int site_address_choose(struct job *job, struct site_address *ret);
/* Adds the step that creates the address for reads, if it is missing. */
void site_address_add(struct job *job, struct site_address *address);
/* Returns the address as the parameter other_site takes it. The caller frees. */
char *site_address_format(const char *host, uint64_t port);
void site_address_clear(struct site_address *address);

/* Returns the name of the database's ticket: that of its constraint, or the one that it is to get. The caller frees. */
char *ticket_name(const struct database *database);
/* Adds the constraint that lets the database have a primary only with its ticket, unless there is one. */
int ticket_constraint_add(struct job *job);
/* Refuses while a node is offline, or has a Systole without this command. Gives the names of the nodes that have a server. */
int site_nodes_check(struct job *job, struct words *ret);
