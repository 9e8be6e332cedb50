/* ownership.h - whether a node's data and state are this cluster's. doc/internals/protocol-changes.md, rule 16. Pure. */
#pragma once

#include "core/facts/facts.h"
#include "core/facts/verdict.h"

enum ownership {
	OWNERSHIP_UNKNOWN = 0,
	OWNERSHIP_OWN,	    /* also an empty server, and any data while the cluster has no identity */
	OWNERSHIP_ACCEPTED, /* foreign, but a restore or a person has made it the cluster's next data */
	OWNERSHIP_FOREIGN,
};

/* Tells whose data this node's server has. */
enum ownership ownership_of(const struct facts *facts);
/* Tells whether the data may replicate, vote and be promoted. */
bool ownership_admits(const struct facts *facts);
/* Tells whether the identity in the data is the cluster's. */
bool ownership_matches(const struct facts *facts);
/* Tells whether the data is shown to be a copy of the primary's database, so that it may be deleted after a rebuild. */
bool ownership_proved(const struct facts *facts, const struct peer_facts *primary);
/* Returns a verdict that names the data's identity and the cluster's. primary may be NULL. */
struct verdict ownership_refusal(const struct facts *facts, const struct peer_facts *primary, enum ocf_code code);
/* Returns the identity for a table of marks that is made anew, or NULL where the data is to get a new one. */
const struct identity *ownership_inherited(const struct facts *facts);

/* Returns the identity that this node is to store: the primary's, or at a standby site its own with the active site as the parent. So the
 * data stays the cluster's when other_site is removed after a disaster. */
struct identity ownership_identity_wanted(const struct facts *facts);
/* Removes from the facts all that nodes of another cluster say, and the votes of nodes with another database. */
void ownership_filter_peers(struct facts *facts);
/* Returns the running primary that shows this node's stored state to be another cluster's, or NULL. It needs unfiltered peers. */
const struct peer_facts *ownership_state_disproved(const struct facts *facts);
