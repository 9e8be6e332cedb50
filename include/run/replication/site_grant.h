/* site_grant.h - the agent's door to the ticket in the CIB. It never revokes, and never undoes a revocation. */
#pragma once

#include <stdint.h>

#include "run/node/context.h"

/* Reads the epoch in which the ticket's present grant had a primary. It is 0 for a new grant, and where there is no ticket. */
[[nodiscard]] int site_grant_epoch(const struct context *ctx, uint64_t *ret_epoch, struct error *err);
/* Tells whether the ticket has a grant that no primary has recorded yet, or cannot be read. */
bool site_grant_may_be_new(const struct context *ctx);
/* Records that the present grant has a primary in this epoch, unless the ticket names that term already. A CIB that brings a revoked
 * grant back in a merge brings that record too. */
[[nodiscard]] int site_grant_record(const struct context *ctx, uint64_t epoch, struct error *err);
/* Returns the other site's nodes, if this site has quorum, no `systole site` runs here, and its ticket is neither granted nor booth's.
 * Returns NULL otherwise, or if any of that is not known. The caller frees. */
char *site_grant_absent(const struct context *ctx);
/* Grants the ticket, if this site has quorum and Pacemaker has forgotten the ticket. It leaves a revoked one as it is. */
[[nodiscard]] int site_grant_restore(const struct context *ctx, struct error *err);
