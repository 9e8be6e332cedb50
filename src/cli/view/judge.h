/* judge.h - what the overview means, in words. */
#ifndef SYSTOLE_CLI_VIEW_JUDGE_H
#define SYSTOLE_CLI_VIEW_JUDGE_H

#include <stdint.h>

#include "cli/view/overview.h"
#include "core/facts/facts.h"

/* The primary by its own word, or NULL. */
const struct node_view *database_primary(const struct database *database);
/* How many more nodes may fail before there is no primary that takes writes; 0 also when there is none now. */
uint64_t database_spare(const struct overview *overview, const struct database *database);
/* One of primary, replica, non-voting replica, "-". */
const char *node_role(const struct node_view *node);
/* What it is doing, in a few words. The caller frees. */
char *node_state(const struct node_view *node);
/* Why it cannot be promoted now; NULL: it can. The caller frees. */
char *node_unfit(const struct node_view *node);
/* Whether the node can be switched off now, and what to do first. UNKNOWN is no permission. The caller frees the sentence. */
char *node_may_stop(const struct overview *overview, const struct database *database, const struct node_view *node, enum tri *ret_may);
/* Who is the primary, since when, and how safe that is. The caller frees. */
char *database_sentence(const struct overview *overview, const struct database *database, int64_t now);
/* How many nodes have a commit when its client hears "OK"; NULL where the sentence above says that, or nobody is the primary. The caller frees. */
char *database_copies(const struct database *database);
/* "3 d", "12 min". The caller frees. */
char *age_text(int64_t since, int64_t now);

#endif
