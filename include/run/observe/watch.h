/* watch.h - spares a primary with thousands of connections most listings of its sessions, while all is well. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Fills in the replicas from a recent STATEMENT_WATCH. Returns false if the server has to be asked. */
bool watch_recall(const struct context *ctx, struct facts *facts);
/* Notes the result of STATEMENT_WATCH, if the sessions are many, none waits, and all replicas are ours. */
void watch_remember(struct context *ctx, const struct facts *facts, uint64_t took_ms);
