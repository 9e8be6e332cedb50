/* expansion.h - decompresses the events that a server has compressed. */
#pragma once

#include "base/error.h"
#include "core/binlog/binlog.h"
#include "run/archive/archive.h"

/* The event lasts only for the call. */
typedef void event_visit(const struct binlog_event *event, void *data);
/* Calls `visit` for an event, or for the plain events that it contains. Fails if it cannot be decompressed. */
[[nodiscard]] int event_expand(const struct binlog_event *event, event_visit *visit, void *data, struct error *err);
/* Does that for each event of the transaction that was read last from a piece. */
[[nodiscard]] int transaction_expand(const struct opened_piece *piece, event_visit *visit, void *data, struct error *err);
