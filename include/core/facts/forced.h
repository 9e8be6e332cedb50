/* forced.h - the epochs of a cluster whose quorum was forced, and the row of systole.mark that tells a lost node of it. Pure. */
#pragma once

#include <stdint.h>

/* Returns the epoch at which survivors go on whose highest is `known`. It is beyond all elections that the lost nodes can have held. */
uint64_t forced_epoch(uint64_t known);
/* Returns whether quorum was forced between the promotions at these two epochs. */
bool forced_between(uint64_t earlier, uint64_t later);
/* Returns the reason of that row for a cluster's identity. The caller frees. */
char *forced_reason(uint64_t cluster);
/* Returns whether a row of systole.mark proves that this cluster has gone on without a node whose highest epoch is `known`.
 * `cluster` is 0 on a node that was lost in its first half minute, before it had stored the identity. The row of any cluster counts then. */
bool forced_without(uint64_t cluster, uint64_t known, uint64_t row_epoch, const char *row_reason);
