/* pacemaker.h - the door through which commands change Pacemaker's configuration of the job's database. */
#pragma once

#include "cli/job/job.h"
#include "io/cluster.h"

/* Adds the constraints, which are XML elements, to the CIB in one change. */
int constraints_add(struct job *job, const struct words *constraints);
/* Adds a location constraint on the database's clone, in place of any with that id. Its further attributes and its rule are XML. */
int location_add(struct job *job, const char *id, const char *attributes, const char *rule);
bool location_exists(const struct job *job, const char *id);
/* Adds resources, constraints or alerts in one change. The XML must be an element <configuration>. Pacemaker also takes a bare <alerts>,
 * but does not count that as a change of the configuration, and so does not write it to disk. */
int configuration_add(struct job *job, const char *xml);
/* The command with which an administrator does that. The XML follows. */
#define CONFIGURATION_ADD "cibadmin --modify --allow-create --scope configuration --xml-text"
/* Deletes the cluster properties in which the agents keep the database's epoch record, voters and identity. */
int properties_delete(struct job *job);
/* Deletes the location constraints with these ids in one change; other_id may be NULL. A missing one is no error. */
int constraints_delete(struct job *job, const char *id, const char *other_id);
/* Bans the database from a node, which Pacemaker need not know, and does not wait. The ban stays until the node is added again. */
int node_ban(struct job *job, const char *name);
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
enum lifetime {
	LIFETIME_PRIVATE, /* until the reboot, and not in the CIB */
	LIFETIME_REBOOT,
	LIFETIME_FOREVER,
};
/* Sets a node's attribute systole-DATABASE-SUFFIX, or deletes it if the value is NULL. */
int node_attribute_put(struct job *job, const char *node, const char *suffix, const char *value, enum lifetime lifetime);
/* Sets a cluster property in the set with that id. With NULL, Pacemaker chooses the set. */
int property_put(struct job *job, const char *set, const char *name, const char *value);
/* Gives the database's stop on-fail=ignore, and keeps its timeout. */
int stop_failure_ignore(struct job *job);
/* Deletes the fencing device whose id is the step's data. */
int device_delete(const struct job_step *step);
/* Grants or revokes a ticket in the cluster of that host. Destructive: Pacemaker demotes a primary without its ticket. */
[[nodiscard]] int ticket_set(const char *host, const char *ticket, bool granted, struct error *err);
/* Does the same in a cluster with quorum, and first raises admin_epoch, so that no absent node's CIB undoes it. */
[[nodiscard]] int ticket_move(const char *host, const char *ticket, bool granted, struct error *err);
/* Makes the cluster of that host forget that the ticket was revoked. */
[[nodiscard]] int ticket_forget(const char *host, const char *ticket, struct error *err);
/* Replaces the element of the CIB that the XPath finds, and fails if it finds none. Pacemaker tests and writes in one step. */
int cib_replace(struct job *job, const char *xpath, const char *xml);
/* Merges XML into the element of the same name and id among the resources. */
int resources_modify(struct job *job, const char *xml);
/* Deletes the element that has the name and id of this XML. A missing one is no error. */
int element_delete(struct job *job, const char *xml);
/* Runs one of the commands that `systole setup` prints, with this input or none. */
[[nodiscard]] int command_line_apply(const struct command_line *line, const char *input, struct error *err);
/* Logs pcs in on the hosts. It tries for a minute, because their pcsd may be starting. */
[[nodiscard]] int hosts_authorize(const struct words *hosts, const char *password, struct error *err);
/* Adds a machine to corosync.conf. `links` has its address, or NULL, for each of COROSYNC_LINKS. */
int node_enlist(struct job *job, const char *name, char *const *links);
/* Removes a node from corosync.conf, also if it is offline. If two nodes are left, pcs gives them two_node. */
int node_delist(struct job *job, const char *name);
/* Stops the cluster on a node, and deletes its copy of the cluster's configuration, over ssh. The other nodes still list it. */
int node_uncluster(struct job *job, const char *name);
/* Gives each node that the text lists that text as its corosync.conf, over ssh, and has all reload it. This node's file comes last. */
int corosync_distribute(struct job *job, const char *text);
/* Tells Pacemaker that a node is off, so that it is not fenced. */
int node_confirm_off(struct job *job, const char *name);
/* Removes a node that corosync.conf no longer has from Pacemaker, and asks again until the CIB lacks it. It refreshes the job's overview. */
int node_forget(struct job *job, const char *name);
/* Waits until Pacemaker has no action left to run. Fails after the timeout, such as "5s". */
int pacemaker_settle(struct job *job, const char *timeout);
/* Waits up to five seconds until Pacemaker has finished reloading a parameter. Until then it takes the primary for a replica, and would promote
 * another node without a demotion, which is a failover. */
void reload_wait(struct job *job);
/* Tells whether Pacemaker would restart a server for a parameter that is reloadable. It does so where the last that it knows of the server is
 * a probe that has found it running, as at a cleanup or a refresh: that result lacks the list of such parameters. */
bool reload_restarts_server(const struct job *job);
/* Says so, if it would, before a command that sets such a parameter asks for confirmation. */
void reload_announce(const struct job *job);
