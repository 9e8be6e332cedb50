/* decide_score.h - the promotion score: advice to Pacemaker, never a role. */
#pragma once

#include "core/config/config.h"
#include "core/facts/facts.h"
#include "core/facts/reason.h"

/* Promotion scores. None is above the primary's, so that a role never moves by itself; all good nodes have the same, unless one is to be
 * preferred: only then does a promotion cost a change of scores. */
enum score {
	SCORE_BARRED = -1000000, /* -INFINITY: not even when a constraint says so */
	SCORE_NONE = 0,		 /* must not be promoted now */
	SCORE_EMPTY = 1,	 /* the very first start, all nodes empty */
	SCORE_NO_ADDRESS = 5,	 /* the virtual IP cannot run there: the last choice */
	SCORE_AVOID = 10,	 /* also a primary that is never to be one: it stays until another can be promoted */
	SCORE_BEHIND = 50,
	SCORE_OTHER = 90, /* another node is to be preferred */
	SCORE_GOOD = 100,
	SCORE_RELOADED = 101, /* a good primary whose role Pacemaker may have forgotten: see publish_reloaded() */
};
struct unfit {
	enum reason id;
	char text[512];
};
/* reason says why a node has none. */
enum score decide_score(const struct config *config, const struct facts *facts, struct unfit *reason);
/* After a round: in the very first start a voter that still has more than the candidate says its score now. No monitor has run yet, and
 * none does before the promotion has ended. */
bool score_is_due(const struct config *config, const struct facts *facts);
/* After a round, on the candidate: a voter that is up has taken no part. Only then is it worth asking whose node is in maintenance. */
bool round_lacks_reports(const struct config *config, const struct facts *facts);
/* After a round, on the candidate: fewer nodes are up than must report, or it is broken. Pacemaker has chosen it before it knew that. */
bool round_in_vain(const struct config *config, const struct facts *facts);
