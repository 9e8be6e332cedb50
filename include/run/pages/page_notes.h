/* page_notes.h - what a node stores of the checks of its pages. Each note names the data that it is about, so that it counts no longer
 * once that has been replaced, by whatever means. */
#pragma once

#include "core/pages/page_status.h"
#include "run/node/context.h"
#include "run/pages/data_files.h"

struct page_place {
	char file[DATA_FILE_MAX];
	uint64_t page;
};

/* A check of all files that has begun. */
struct page_pass {
	struct page_place place; /* of the next page */
	uint64_t done_bytes, total_bytes;
	uint64_t began_s; /* since 1970; 0: not known */
	struct skipped_files skipped;
};

/* Returns the number of the data that is in the data directory now; 0: there is none. */
uint64_t pages_data(const struct context *ctx);

/* Reads the last whole check of this data, and the one that has begun since; total_bytes 0: none has. */
void pages_load(const struct context *ctx, uint64_t data, struct page_status *ret_last, struct page_pass *ret_pass);
void pages_save(const struct context *ctx, const struct page_status *last, const struct page_pass *pass);
uint64_t page_pass_percent(const struct page_pass *pass);

/* Returns false if no page of the present data is noted as damaged. */
bool damage_load(const struct context *ctx, struct page_place *ret);
void damage_save(const struct context *ctx, uint64_t data, const struct page_place *place);
/* Forgets the damage, and with it the last check: other pages may be damaged too. */
void damage_forget(const struct context *ctx);

/* Sets `damage`, `differing` and `pages_clean`. */
void pages_observe(const struct context *ctx, struct facts *facts);
/* Sets the attribute from the notes, if it has changed. is_checking: a worker is at a check. renew: as for attribute_publish(). */
void pages_publish(struct context *ctx, uint64_t data, bool is_checking, bool renew);
