/* replica_status.h - reads SHOW REPLICA STATUS into facts. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* An applier's error names this variable if a change of a table without transactions did not fit into the binary log. */
#define STATEMENT_CACHE_SIZE "max_binlog_stmt_cache_size"

/* Adds the source, the threads and the filters to what the server's variables have shown. Without an answer, has_source stays unknown. */
void observe_replication(struct context *ctx, struct server_facts *server);
