/* decide_follower.h - a server outside of the cluster that is to replicate from the primary, and cannot by the virtual IP: whether it is pointed here. */
#pragma once

#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* For a server outside of the cluster. STEP_FOLLOW: it is to be pointed to the primary, of which the address, the port and what it answers are
 * given. STEP_WAIT: the primary is to be asked again. OCF_SUCCESS: it replicates from there already. Else why it is left alone.
 * diverged_twice: as in struct facts. */
struct verdict decide_follower(const struct server_facts *follower, const struct peer_facts *primary, bool diverged_twice);
