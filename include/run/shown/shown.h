/* shown.h - the node attributes that `crm_mon -A` shows. Each change of one makes Pacemaker begin its transition anew. */
#pragma once

#include "core/facts/facts.h"
#include "run/node/context.h"

/* Tells whether the last election that this node took part in is so long ago that a change of the CIB disturbs no promotion. */
bool promotion_is_over(const struct context *ctx);
/* Writes db-state; "": none. urgent: also in an election, which that holds up by a moment. */
void publish_word(struct context *ctx, const char *word, bool urgent);
void publish_reads(struct context *ctx, enum tri reads);	/* UNKNOWN: no attribute */
void publish_slowed(struct context *ctx, const char *sentence); /* "": commits are not slowed */
/* Publishes a lasting problem as db-problem; NULL removes that. The first words stay until then, because each is a change of the CIB.
 * urgent: also in the middle of an election. */
void publish_problem(struct context *ctx, const char *message, bool urgent);
/* Publishes why on_role_change has not succeeded, as db-hook; NULL removes that. New words wait half a minute, because each is a change
 * of the CIB. */
void publish_hook(struct context *ctx, const char *failure);
