/* drain.h - a server that applies what it has received: how far it is, and which sessions hold that up. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "io/sql.h"
#include "run/node/context.h"

/* How far the applier is, from look to look; and with LOOK_LOCK what it waits for. */
void drain_observe(struct context *ctx, unsigned int look, struct server_facts *server);
uint64_t drain_took(const struct drain *drain); /* ms in which this action has seen something that was yet to be applied */
/* First the sessions that have something under way, then all: which of them holds the lock not every server says. */
[[nodiscard]] int holders_cut(struct context *ctx, const char *reason, struct error *err);
/* Kills a session. It is counted once, though one that is slow to end is killed again. */
[[nodiscard]] enum sql_outcome session_kill(struct context *ctx, const char *id, struct error *err);

/* Rows of a list of sessions: id, user, host, busy, seconds. */
bool session_may_hold(const struct context *ctx, const struct sql_rows *rows, size_t row);
void session_cut(struct context *ctx, const struct sql_rows *rows, size_t row);
