/* warmth.h - the file in which the warmer tells the monitor how warm the buffer pool is. */
#pragma once

#include "run/node/context.h"

/* Stores a word of core/cache/warmth.h, and in how long the next round is due. Only the current warmer may. */
void warmth_write(const struct context *ctx, const char *word, uint64_t pause_ms);
/* Returns the stored word, and when the next round is due. The caller frees. */
char *warmth_read(const struct context *ctx, uint64_t *ret_due_ms);
/* Returns the word that this node is to publish, or "". The caller frees. */
char *warmth_text(const struct context *ctx, const struct facts *facts);
