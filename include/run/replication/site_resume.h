/* site_resume.h - gives the active site the ticket back that Pacemaker forgets when all nodes restart, once the other site confirms that it is
 * the standby. It never takes silence for that. doc/internals/protocol-proof.md says why the order of its steps is safe. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Tells whether this node is a replica that may have had no primary at either site for a while. */
bool site_resume_is_due(const struct context *ctx, const struct facts *facts);
/* Takes the confirmation at the site that was active last, and gives it at the other. That takes seconds, so a detached process calls it. */
void site_resume(struct context *ctx, const struct facts *facts);
