/* pacemaker.h - the door through which commands change Pacemaker's configuration of the job's database. */
#ifndef SYSTOLE_CLI_JOB_PACEMAKER_H
#define SYSTOLE_CLI_JOB_PACEMAKER_H

#include "cli/job/job.h"
#include "io/cluster.h"

/* Adds the constraints, which are XML elements, to the CIB in one change. */
int constraints_add(struct job *job, const struct words *constraints);
/* Adds resources together with their constraints in one change. The XML is an element <configuration>. */
int configuration_add(struct job *job, const char *xml);
/* Deletes the cluster properties in which the agents keep the database's epoch record, voters and identity. */
int properties_delete(struct job *job);
/* Deletes the location constraints with these ids in one change; other_id may be NULL. A missing one is no error. */
int constraints_delete(struct job *job, const char *id, const char *other_id);
/* Adds a constraint that keeps the node's server down, and does not wait; it stays a voter. Refuses while another node is banned so. */
int server_ban(struct job *job, const char *node);
/* Deletes the constraint of server_ban(), so that the server starts. */
int server_unban(struct job *job);
/* Replaces the parameters, NAME=VALUE, that override the resource's on one node during a rolling restart. An empty list deletes them. */
int node_parameters_set(struct job *job, const char *node, const struct words *parameters);
/* Sets parameters, NAME=VALUE, for all nodes in one change, and then deletes all that node_parameters_set() has set. */
int parameters_set(struct job *job, const struct words *parameters);
/* Runs crm_resource with these options on a resource, for up to a minute. */
int resource_call(struct job *job, const char *resource, const char *const *options);
/* Sets a meta attribute of the database's clone, or deletes it if the value is NULL. */
int meta_set(struct job *job, const char *name, const char *value);
/* Sets a node's attribute systole-DATABASE-SUFFIX until its reboot; ATTR_PRIVATE keeps it out of the CIB. A NULL value deletes it. */
int node_attribute_set(struct job *job, const char *node, const char *suffix, const char *value, enum attr_kind kind);
/* Replaces the element of the CIB that the XPath finds, and fails if it finds none. Pacemaker tests and writes in one step. */
int cib_replace(struct job *job, const char *xpath, const char *xml);
/* Raises admin_epoch in the cluster of that host, which must have quorum. Its CIB then wins the merge with that of any absent node. */
int cib_version_raise(const char *host, struct error *err);
/* Merges XML into the element of the same name and id among the resources. */
int resources_modify(struct job *job, const char *xml);
/* Deletes the element that has the name and id of this XML. A missing one is no error. */
int element_delete(struct job *job, const char *xml);
/* Has Pacemaker forget each absent node that corosync.conf lacks, and waits until it has. A new node that got the id or the
 * name of such a one would never join. */
int removed_nodes_purge(struct job *job);
/* Removes a node that corosync.conf no longer has from Pacemaker, and asks again until the CIB lacks it. It refreshes the job's overview. */
int node_forget(struct job *job, const char *name);
/* Waits until Pacemaker has no action left to run. Fails after the timeout, such as "5s". */
int pacemaker_settle(struct job *job, const char *timeout);
/* Waits up to five seconds until Pacemaker has finished reloading a parameter. Until then it takes the primary for a replica, and would promote
 * another node without a demotion, which is a failover. */
void reload_wait(struct job *job);

#endif
