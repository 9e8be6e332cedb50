/* site_grant.h - records in the ticket that its grant has had a primary, and in which epoch. A CIB that brings a revoked grant back in a
 * merge brings that record too. It neither grants nor revokes. */
#ifndef SYSTOLE_RUN_REPLICATION_SITE_GRANT_H
#define SYSTOLE_RUN_REPLICATION_SITE_GRANT_H

#include <stdint.h>

#include "run/node/context.h"

/* Reads the epoch in which the ticket's present grant had a primary. It is 0 for a new grant, and where there is no ticket. */
int site_grant_epoch(const struct context *ctx, uint64_t *ret_epoch, struct error *err);
/* Records that the present grant has a primary in this epoch, unless the ticket names that term already. */
int site_grant_record(const struct context *ctx, uint64_t epoch, struct error *err);

#endif
