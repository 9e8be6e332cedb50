/* membership.h - the checks and steps that adding and removing a node or a witness share. No data is deleted. */
#pragma once

#include "cli/job/job.h"
#include "cli/job/wait.h"
#include "cli/network/networks.h"
#include "cli/setup/setup_certificates.h"
#include "cli/setup/site_options.h"

#define RECORDED_MS (3 * WAIT_SOON_MS) /* a change is seen within half a minute, recorded, and then stored by each node */

struct membership_change {
	const char *name;
	struct words others; /* that are up, and run the database */
	struct setup setup;  /* of this one node */
	struct newcomer newcomer;
	struct config config;
	struct authority authority;
	struct site_options site;
	char *old;	  /* the node of another name whose place it takes; NULL: none */
	char *old_device; /* the fencing device of only that node */
	char *gone;	  /* the name and the addresses of a node that leaves */
	char *corosync;	  /* this node's corosync.conf */
	bool listed;	  /* in that */
	bool votes;	  /* afterwards */
};

/* Begins the job for a change of the node with that name. Refuses this node itself, and a cluster with several databases. */
int membership_begin(struct job *job, const char *name, struct membership_change *change);
void membership_change_clear(struct membership_change *change);
/* Lists the other nodes in change->others, without banned ones that are stopped or offline, and without `leaving`, which may be NULL. Refuses
 * unless all listed are in sync and pcs reaches them, because the size of a majority is about to change. A primary may lack the
 * replica that the change is about. */
int others_check(struct job *job, struct membership_change *change, const char *leaving);
/* Returns whether fencing is on, and no device could fence a node of that name. */
bool lacks_fencing(const struct job *job, const char *name);
/* Returns the fencing device that is for this node only, or NULL. The caller frees. */
char *own_device_find(const struct job *job, const char *name);
/* Changes clone-max to that count, if it is set. Otherwise Pacemaker counts by itself. */
int instances_set(struct job *job, size_t count);
/* Keeps the number of instances at that count while a node's place is empty, until instance_start() has filled it. Otherwise two nodes that
 * are left would act as a pair that is fenced. */
int instances_hold(struct job *job, size_t count);
/* Returns the name and all addresses that the cluster has for a node, with blanks between them. The caller frees. */
char *node_aliases(const struct job *job, const struct membership_change *change, const char *node);
/* Adds the step voters_wait(), except at a standby site: only a primary records the voters. */
void voters_wait_add(struct job *job, struct membership_change *change);
/* Enables and starts Corosync and Pacemaker on the machine, and sbd and the client of a quorum device if the cluster has them. */
int cluster_start(struct job *job, const char *machine);
/* Bans the database from the node for good, and waits until it has stopped there. */
int instance_ban(struct job *job, const char *node);

/* Steps. Their data is the change. */

/* Makes the machine a member of Corosync's cluster. One that replaces a listed node gets a copy of the configuration, because pcs would first
 * have to remove that node, and for a while fewer would vote. */
int machine_join(const struct job_step *step);
/* Starts the cluster on the new node, lets the database run there, waits until it is in sync, and sets change->votes. */
int instance_start(const struct job_step *step);
/* Waits until the epoch record of each of the other nodes has the new voters. */
int voters_wait(const struct job_step *step);
/* Deletes the replication_address of the step's node. */
int replication_address_forget(const struct job_step *step);
/* Removes the step's node from Corosync and Pacemaker. */
int machine_remove(const struct job_step *step);
