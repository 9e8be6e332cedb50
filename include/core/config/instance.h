/* instance.h - what Pacemaker says of an instance. */
#pragma once

#include <stdint.h>

#include "base/error.h"

/* What Pacemaker says of this instance: not parameters. */
struct instance {
	char *resource;				    /* OCF_RESOURCE_INSTANCE without ":N" */
	char *node;				    /* CRM_meta_on_node; NULL outside Pacemaker, and by hand before it was asked for */
	uint64_t node_id;			    /* CRM_meta_on_node_uuid when it is a number, else 0 */
	bool clustered;				    /* an instance among others: Pacemaker started us, or somebody by its crm_resource */
	bool by_hand;				    /* by `crm_resource --force-start` and its like, which do not say on which node */
	bool remote;				    /* on a node with Pacemaker Remote: without Corosync, and so without a vote */
	bool notify;				    /* meta notify=true: without it there is no election */
	uint64_t clone_max;			    /* instances that should exist: the voters and the leaves; 1 outside a cluster */
	uint64_t timeout_ms;			    /* of this action */
	uint64_t interval_ms;			    /* 0: a probe, or not a monitor */
	uint64_t check_level;			    /* OCF_CHECK_LEVEL */
	const char *notify_type, *notify_operation; /* "pre", "promote"; NULL: not a notification */
	char *notify_promote;			    /* the node that is to be promoted; NULL: none or more than one */
	char *notify_demote;			    /* the same of the demotion */
	bool notify_switchover;			    /* before a demotion: the one goes on as a replica, the other takes over */
	bool notify_stops;			    /* the node that is demoted is also stopped */
	bool notify_too_many;			    /* promoted-max is above 1, and the transition would end with several primaries */
	bool notify_surplus;			    /* this node is to be promoted in it, and is not the one that may be */
	char *notify_active;			    /* names of the nodes with a running instance, separated by blanks */
	char *notify_unpromoted;		    /* those that Pacemaker took for replicas when its transition began */
};

/* Only the instance part, for stop with a configuration that is not valid. */
[[nodiscard]] int instance_load(char *const *env, struct instance *ret, struct error *err);
void instance_clear(struct instance *in);
