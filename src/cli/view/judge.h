/* judge.h - what the overview means, in words. */
#ifndef SYSTOLE_CLI_VIEW_JUDGE_H
#define SYSTOLE_CLI_VIEW_JUDGE_H

#include <stdbool.h>
#include <stdint.h>

#include "cli/view/overview.h"

/* The primary by its own word, or NULL. */
const struct node_view *database_primary(const struct database *database);
/* Returns the flavour that a node has published, or that its server has shown to positions_gather(). */
enum gtid_flavour database_flavour(const struct database *database);
/* What there is, and what the primary's agent would say is needed. */
struct tally {
	uint64_t voters, acknowledgers, reports;
	uint64_t replicas; /* that receive */
	uint64_t gone;	   /* that say so, and are not connected to the primary's server: which ones is not known */
	bool alone, may_go_alone;
	bool changes; /* a node is about to vote, or not to vote any more, or an election has begun */
};
/* False: there is no primary, or its parameters are not valid. */
bool tally_count(const struct database *database, struct tally *ret);
/* One of primary, replica, non-voting replica, "-". */
const char *node_role(const struct node_view *node);
#define STATE_THROTTLED "ok, commits are slowed" /* as programs know it from the JSON */
/* What it is doing, in a few words. The caller frees. */
char *node_state(const struct node_view *node);
/* Why it cannot be promoted now; NULL: it can. The caller frees. */
char *why_not_promotable(const struct database *database, const struct node_view *node);
/* A voter that was seen to receive from the primary, and could hand that over. */
bool node_receives(const struct database *database, const struct node_view *node);
/* An instance runs there, by the CIB, and the node says nothing of itself: its attribute manager was restarted, or did not answer. */
bool node_is_silent(const struct node_view *node);
/* "3 d", "12 min". The caller frees. */
char *age_text(int64_t since, int64_t now);

#endif
