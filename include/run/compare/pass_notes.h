/* pass_notes.h - the two files of the background comparison that hold keys. Keys are the user's data: only root reads these files, and no
 * key goes into a log or an attribute. */
#pragma once

#include "core/compare/results.h"
#include "run/node/context.h"

/* Stores the place that belongs to results which have just been stored. */
void place_store(const struct context *ctx, const struct compare_results *results, const struct compare_place *place);
/* Returns the place at which the running pass goes on: at the stored key if that belongs to these results, or else at the beginning of
 * their table, as on a new primary. The caller clears. */
void place_load(const struct context *ctx, const struct compare_results *results, struct compare_place *ret);
/* Stores the keys of the differences that a step has found. is_news: they are logged, too. `names` are those of its findings. */
void differences_note(const struct context *ctx, const struct compare_step *step, const char *const *names, const char *reference,
		      bool is_news);
