/* history.h - notes what a promotion takes, and why, in a row beside its mark. Nobody waits for that, and nothing depends on it. */
#pragma once

#include <stdint.h>

#include "base/error.h"
#include "core/facts/facts.h"
#include "core/report/history.h"
#include "run/node/context.h"

/* Pacemaker is about to take the role from the old primary. */
void history_noticed(const struct context *ctx);
/* And that is because somebody wants it elsewhere. */
void history_moved(const struct context *ctx);
/* And that is because this old primary ends no commits. */
void history_ill(const struct context *ctx, const char *primary);
/* This node is about to promise, and still has what it received of the old primary. */
void history_begun(struct context *ctx, const struct facts *facts);
/* The candidate's notification has ended. */
void history_elected(const struct context *ctx);
/* Clients may write here since ctx->opened_ms. The rest is another process's work. */
void history_opened(struct context *ctx, uint64_t epoch, uint64_t promoting_ms, bool booted);
/* The promotion is over, here or elsewhere. */
void history_over(const struct context *ctx);

/* All changes of the primary that this server knows of; the caller clears. */
[[nodiscard]] int history_read(struct context *ctx, struct sql *sql, struct history *ret, struct error *err);
