/* binlogs.h - whether the server purges its binary logs by itself, and how much of them there is. Only the server removes any. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

#define BINLOG_INDEX_MAX (64 << 20) /* bytes of the list of binary logs: a million names */

/* Where they are by those options; NULL: not known. The caller frees it. */
char *binlogs_directory(const struct context *ctx);
/* Looked at once an action, which may look at much else often. */
void binlogs_observe(struct context *ctx, struct binlog_facts *ret);
/* Says what it did, or why not, which is no reason for a monitor to fail or to try again: from here on this action knows nothing of them. */
void binlogs_expire(struct context *ctx, bool expire, const char *reason);
/* Destructive: they expire again, and those that have expired go now, the oldest first. Nobody waits for that. */
void binlogs_purge(struct context *ctx, const char *reason);
