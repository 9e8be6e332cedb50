/* group_commit.h - MySQL's appliers commit as each gets ready, in groups that are smaller than the primary's: with the same disk a replica does less. On one that
 * is behind they wait a moment for each other. Not when they work one after the other: then that moment would be lost each time. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Has the appliers of a replica that is behind commit in larger groups, and those of any other server as configured. */
void gather_tend(struct context *ctx, const struct facts *facts);
