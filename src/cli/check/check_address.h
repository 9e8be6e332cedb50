/* check_address.h - whether clients would reach this node as the primary, where nodes are in different subnets. */
#pragma once

#include "cli/view/overview.h"

/* Returns a note if a virtual IP is in none of this node's networks, and neither an agent nor a program has it routed here; else NULL. The
 * caller frees. */
char *why_not_routed_here(const struct overview *overview, const struct database *database);
