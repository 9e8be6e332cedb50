/* cluster.h - the one door to Pacemaker and Corosync: node attributes, the promotion score, membership, quorum. It decides nothing.
 *
 * The code that links with Pacemaker's libraries is a module, loaded at the first call that needs it: loading costs 3 ms, more than a whole
 * quiet monitor. It runs in a child process of the agent, because the libraries' own calls can block for ever, abort and log where they
 * like: at the deadline the child is killed, and the next call starts a new one. Not answered is an error (or UNKNOWN), never "no". */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/error.h"
#include "base/list.h"

/* Pacemaker writes its configuration there when it changes. */
#define CLUSTER_CIB_FILE "/var/lib/pacemaker/cib/cib.xml"
#define COROSYNC_CONF "/etc/corosync/corosync.conf"

enum quorum {
	QUORUM_UNKNOWN = 0, /* Corosync did not answer */
	QUORUM_YES,
	QUORUM_NO,
};

enum attr_kind {
	ATTR_PRIVATE,	/* in the memory of every node's attribute manager, never in the CIB: no transition is aborted */
	ATTR_TRANSIENT, /* in the CIB's status section: starts the scheduler when the value changes */
};

struct attr_value {
	char *node; /* the node's name in the cluster */
	char *value;
};
LIST(attr_values, struct attr_value);

struct cluster_node {
	char *name;
	bool member;	    /* part of the cluster's membership now */
	bool joining;	    /* its Pacemaker is there, and has not joined the others', yet */
	bool clean;	    /* fenced, or its Pacemaker was stopped in order, and the resource with it */
	bool idle;	    /* a full member on which the resource is seen not to run, nor to start */
	char *failure;	    /* the resource's last action there that has failed: "demote: REASON"; NULL: none */
	uint64_t failed_at; /* seconds since 1970 */
};
LIST(cluster_nodes, struct cluster_node);

/* deadline_ms: monotonic milliseconds, as of clock_now_ms(). All functions: 0, or -1 with err: OCF_ERR_INSTALLED when the module or a library
 * of its is missing, OCF_ERR_GENERIC for everything that a running cluster can do to us.
 *
 * What the attribute manager promises, as seen with 2.1.5 and 3.0.3: a node that joins gets the others' private attributes; a node that
 * leaves, or is cut off, loses its own on the other side; a pacemaker-attrd that is restarted loses its node's own everywhere. So a missing
 * attribute means "not known" and never "no", and what others must see is published again by every action that relies on it. Each change
 * of a value is written in full to the log of every node. */

/* For an action that will need it: the module is loaded while the agent is still talking to the server. quorum: Corosync will be asked, too. */
void cluster_begin(bool quorum);
/* For a process that may outlive an upgrade: each later child loads today's module, although the installed one is of another version. */
void cluster_keep_module(void);

/* The attribute of every node that has it. Nodes without it are not listed. */
[[nodiscard]] int cluster_attr_query(const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err);
/* The same of what an administrator has given to the nodes for good: it is in the CIB's configuration, and survives a boot. */
[[nodiscard]] int cluster_attr_permanent(const char *name, struct attr_values *ret_values, uint64_t deadline_ms, struct error *err);
/* What the CIB's configuration says of the clone around a primitive. */
struct cluster_clone {
	uint64_t instances; /* that there should be: what clone-max says, or the nodes that may run it; 0: it cannot be told */
	bool notified;	    /* they get notifications, by the clone's own meta attribute */
	char *loose;	    /* an address for clients that nothing ties to the primary; NULL: there is none. The caller frees */
	char *led;	    /* the addresses that go with the primary, with spaces between them; "": none. The caller frees */
	char *first;	    /* of all databases in the CIB. The caller frees */
	bool unfenced;	    /* nobody switches off a node that has lost its quorum, while others may have it */
	bool freezes;	    /* no-quorum-policy is freeze */
	char *places;	    /* a line "RESOURCE IP [NIC]" for each address of `led` that an interface gets; NIC is * if a rule chooses it.
			     * Then a line "RESOURCE" for each agent that only asks a provider. The caller frees */
	char *hazard;	    /* the message about a harmful setting, see cluster_hazards.h; NULL: there is none. The caller frees */
	bool halted;	    /* Pacemaker starts no resource, because fencing is on and has no device */
	char *addresses;    /* like `led`, of all addresses in the CIB */
	char *lost;	    /* like `led`, of the nodes that `systole force-quorum` has declared lost */
};
[[nodiscard]] int cluster_clone(const char *resource, struct cluster_clone *ret, uint64_t deadline_ms, struct error *err);
static inline void cluster_clone_clear(struct cluster_clone *clone)
{
	free(clone->loose);
	free(clone->led);
	free(clone->first);
	free(clone->places);
	free(clone->hazard);
	free(clone->addresses);
	free(clone->lost);
}
/* The local node's attribute; value NULL deletes it. Success: a query on this node has seen the new value. Failure does not mean that
 * nothing happened: what a hanging cluster was told before the deadline it may do when it wakes up. */
[[nodiscard]] int cluster_attr_set(const char *name, const char *value, enum attr_kind kind, uint64_t deadline_ms, struct error *err);
/* Sets a private attribute of any node, and does not wait to see it. It then outlives the local node. */
[[nodiscard]] int cluster_attr_give(const char *node, const char *name, const char *value, uint64_t deadline_ms, struct error *err);
/* The local node's promotion score of the resource (attribute master-<resource>); NULL text deletes. Reads first, writes only a change. */
[[nodiscard]] int cluster_score_set(const char *resource, const char *score, uint64_t deadline_ms, struct error *err);
[[nodiscard]] int cluster_score_get(const char *resource, char **ret_score, uint64_t deadline_ms,
				    struct error *err); /* *ret_score NULL: no score */
/* The CIB that wins when partitions merge, or a node with a newer one returns, may lack the score, and the attribute manager does not notice
 * (seen with 3.0.3). If so it writes all of them again. node: the local one's name. */
[[nodiscard]] int cluster_score_mend(const char *resource, const char *node, uint64_t deadline_ms, struct error *err);
/* Whether Pacemaker is to act on this primitive, by its meta attributes, those of the resources around it, or their defaults: *ret_managed is
 * false when an administrator has said that he does it himself, or has just switched maintenance on, for all or for this node, which ends the
 * recurring monitors a moment later. With node NULL, the maintenance of single nodes does not count.
 * Where Pacemaker does not run, by the configuration that it has stored. */
[[nodiscard]] int cluster_managed(const char *resource, const char *node, bool *ret_managed, uint64_t deadline_ms, struct error *err);
/* Corosync itself is asked. Never fails: what cannot be known is QUORUM_UNKNOWN. */
enum quorum cluster_quorum(uint64_t deadline_ms);
/* All nodes with Corosync that Pacemaker has ever seen, and what the CIB says of them now, also of the resource (or NULL) there. */
[[nodiscard]] int cluster_nodes_query(const char *resource, struct cluster_nodes *ret_nodes, uint64_t deadline_ms, struct error *err);
/* This node's name, and its id in Corosync (0: it has none). The caller frees. */
[[nodiscard]] int cluster_node_local(char **ret_name, uint64_t *ret_id, uint64_t deadline_ms, struct error *err);
/* A cluster property, in a set of its own and of the same name; `cibadmin --query --scope crm_config` shows it. Written only when it changes:
 * every write makes the scheduler calculate anew. Not while a node joins: that is an error. The CIB that wins when partitions merge may be
 * the older one: it carries, it proves nothing. */
[[nodiscard]] int cluster_property_get(const char *name, char **ret_value, uint64_t deadline_ms, struct error *err);
[[nodiscard]] int cluster_property_set(const char *name, const char *value, uint64_t deadline_ms, struct error *err);
/* Fails while a node joins: the configuration must not be changed then. */
[[nodiscard]] int cluster_nobody_joins(uint64_t deadline_ms, struct error *err);
/* The whole CIB, as `cibadmin --query` prints it, without a process that loads the same libraries once more. The caller frees. */
[[nodiscard]] int cluster_cib(char **ret_text, uint64_t deadline_ms, struct error *err);
/* The last actions of all other resources, as core/report/awaited.h reads them. The caller frees. */
[[nodiscard]] int cluster_other_actions(const char *resource, char **ret_text, uint64_t deadline_ms, struct error *err);
/* Reads Corosync's keys or statistics that match a pattern with `*`, as corosync-cmapctl prints them. The caller frees. */
[[nodiscard]] int cluster_keys(const char *pattern, char **ret_text, uint64_t deadline_ms, struct error *err);

const char *attr_values_get(const struct attr_values *values, const char *node); /* NULL: the node has none */
void attr_values_clear(struct attr_values *values);
void cluster_nodes_clear(struct cluster_nodes *nodes);
/* Disconnects; harmless when nothing was opened. */
void cluster_close(void);
