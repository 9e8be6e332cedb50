/* copy_check.h - a copy is complete, or it is refused by name before anything is given away. What each way of copying would lose is asked of the donor. An
 * account that an older version has made is not shown the tables of MySQL, nor is the administration's: then it is seen in what CLONE has made. */
#pragma once

#include "base/error.h"
#include "core/facts/facts.h"
#include "run/node/context.h"

/* What a way of copying would lose. */
enum copy_way {
	COPY_CLONE,
	COPY_FILES,
	COPY_STATEMENTS,
	COPY_BESIDE, /* for a backup: a second data directory on a node that has one */
};
/* -1: the donor shows tables that would not arrive whole, by name, or cannot be asked. Nothing is changed. */
[[nodiscard]] int copy_check(struct context *ctx, const struct peer_facts *donor, enum copy_way way, struct error *err);
/* Returns the size of the donor's data files in bytes. Returns 0 if it does not say, as to an account of an older release. */
uint64_t copy_size(struct context *ctx, const struct peer_facts *donor);
/* Returns whether files that CLONE has staged are in the data directory. A starting server puts them in place or removes them, by a list that it
 * never syncs. Those that it leaves after a power cut make each later CLONE fail. */
bool clone_is_unfinished(const struct context *ctx);
/* *ret_lost: the sentence that names the tables which CLONE has left empty here, NULL for none. The caller frees. */
[[nodiscard]] int clone_check(const struct context *ctx, char **ret_lost, struct error *err);
/* Returns whether a dump could leave an errant transaction on the donor. A server logs the first opening of a MEMORY table after a restart. */
bool dump_disturbs(struct context *ctx, const struct peer_facts *donor);
/* Returns whether the donor has a table of which only a file copy is sure to be exact: one without transactions, which a write during the
 * dump would spoil, or one with an ENUM whose definition may hide an emoji. */
bool dump_is_in_doubt(struct context *ctx, const struct peer_facts *donor);
