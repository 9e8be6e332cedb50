/* uncommitted.h - MariaDB counts a transaction in gtid_binlog_state before it writes it to the binary log, and goes on counting it when that has failed and the
 * transaction was undone; after a shutdown, too (seen with 10.11.19). A replica that went on from there would lack it for ever. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Takes out of server->executed what a failed applier has left there and has not committed, and makes that its error. It calls
 * skipped_observe() first. */
void uncommitted_observe(struct context *ctx, const struct facts *facts, struct server_facts *server);
/* Keeps the error of an incident, or of a transaction that was applied in part, until the data is replaced. An applier that starts
 * again may pass either without a word. */
void incident_observe(struct context *ctx, struct facts *facts);
