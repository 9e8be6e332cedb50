/* state.h - the released words of the node attribute db-state, as an enum. The command decides by the enum, and only prints the word.
 * The table of the words is in query/gather.c. */
#pragma once

enum node_state {
	NODE_NO_WORD = 0,  /* the node runs no instance, or no monitor has reported yet */
	NODE_UNKNOWN_WORD, /* a word of a later release */
	NODE_STARTING,
	NODE_PROMOTING,
	NODE_WITNESS,

	NODE_PRIMARY,
	NODE_PRIMARY_ALONE,
	NODE_PRIMARY_LOCKED,
	NODE_PRIMARY_DISK_SLOW,
	NODE_PRIMARY_DISK_FAILS,
	NODE_PRIMARY_STALLED,
	NODE_PRIMARY_UNKNOWN_FAULT, /* a word of a later release */

	NODE_REPLICA,
	NODE_NON_VOTING,
	NODE_FOLLOWS_SITE,
	NODE_FOLLOWS_OLD_PRIMARY,
	NODE_LAGGING,
	NODE_LOCKED,
	NODE_DISK_SLOW,
	NODE_DISK_FAILS,
	NODE_STALLED,
	NODE_NOT_CONNECTED,
	NODE_BROKEN,
	NODE_DIVERGED,
	NODE_DAMAGED,
	NODE_NOT_FILLED,
	NODE_PROVISIONING,
};

static inline bool state_is_of_primary(enum node_state state)
{
	return state >= NODE_PRIMARY && state <= NODE_PRIMARY_UNKNOWN_FAULT;
}

/* Tells whether a state is that of a healthy replica of this cluster's primary, voting or not. */
static inline bool state_is_healthy_replica(enum node_state state)
{
	return state == NODE_REPLICA || state == NODE_NON_VOTING;
}

/* Tells whether a state is a fault of the node's data, which stays whatever its server answers. */
static inline bool state_is_lasting_fault(enum node_state state)
{
	return state == NODE_DIVERGED || state == NODE_DAMAGED || state == NODE_NOT_FILLED || state == NODE_BROKEN;
}

/* Tells whether a state says no more than the node's role. */
static inline bool state_is_plain(enum node_state state)
{
	return state == NODE_PRIMARY || state == NODE_WITNESS || state_is_healthy_replica(state);
}
