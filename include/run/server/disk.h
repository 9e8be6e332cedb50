/* disk.h - a small write to the disks of the server, tried by a process that nobody waits for: it hangs for as long as the disk does, and then that is the
 * answer. */
#pragma once

#include "core/facts/facts.h"
#include "core/facts/verdict.h"
#include "run/node/context.h"

/* Has a process try a small write to the disks of the server; one that hangs is not followed by another. anew: the last answer is forgotten. */
void disk_ask(struct context *ctx, bool anew);
void disk_observe(const struct context *ctx, struct disk_facts *ret);
void disk_look(const struct context *ctx, struct facts *facts); /* the same, in place of what facts has */
/* Of a replica, once in each monitor. */
bool disk_is_due(const struct context *ctx, const struct facts *facts);
void disk_suspect(struct context *ctx, struct facts *facts, bool held_up); /* has it tried when there is reason to */
/* Asks now, and waits for a moment, after a failure that a disk may have caused. NULL: it is well, or not known. The caller frees. */
char *disk_trouble(struct context *ctx);
/* Before a start, which would try in vain until its timeout: the disk gives errors. STEP_NONE: it does not. */
struct verdict disk_refusal(struct context *ctx);
