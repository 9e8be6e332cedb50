/* net_changes.h - replaces all changes that a round makes to one row by their result. A hot row is then written once in a round, and not
 * thousands of times. Pure. Rows are untrusted. */
#pragma once

#include "core/join/round.h"

/* Does that for each table whose rows are independent, and divides its rows by their keys into up to `parts` ranges, for as many lanes.
 * A table keeps its changes if one of them lacks a column, changes a key, or cannot follow the one before. No transaction can be offered
 * to the round afterwards. */
void round_net_changes(struct round *round, size_t parts);
