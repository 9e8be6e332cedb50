/* decide_pace.h - when the background comparison may work, how long it rests, and for whom it waits. Pure. */
#pragma once

#include <stdint.h>

#include "core/compare/step.h"
#include "core/facts/facts.h"

/* Tells whether a primary has nothing more urgent to do than to compare. */
bool comparing_is_permitted(const struct facts *facts);
/* Returns how long to rest after a step that has kept a server busy for work_ms, and this process for own_ms. Its waits count as
 * rest, so that a far replica does not slow the pass of the others. */
uint64_t compare_rest_ms(uint64_t work_ms, uint64_t own_ms, uint64_t waited_ms);
/* Returns how long the check of pages rests after it has read so many bytes in took_ms, of which it has computed for processor_us. */
uint64_t pages_rest_ms(uint64_t took_ms, uint64_t processor_us, uint64_t bytes);
/* Returns how long a pass waits for a node that cannot be compared for this cause, before it goes on without the node, or without the
 * table. `node` is NULL if it is not among the readable replicas now. is_last: no other replica takes part. */
uint64_t compare_patience_ms(enum uncompared_cause cause, const struct peer_facts *node, bool is_last);
