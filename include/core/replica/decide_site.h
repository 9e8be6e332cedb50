/* decide_site.h - a second cluster elsewhere has the same data (parameter other_site). While this one has no primary, its nodes replicate from there and
 * acknowledge nothing: so they are as ready for an election as ever, when a ticket or an operator allows one. */
#ifndef SYSTOLE_CORE_REPLICA_DECIDE_SITE_H
#define SYSTOLE_CORE_REPLICA_DECIDE_SITE_H

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/verdict.h"

/* This cluster has no primary that this node could follow. */
struct verdict decide_site(const struct config *config, const struct facts *facts);

#endif
