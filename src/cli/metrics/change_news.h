/* change_news.h - decides which changes of the primary a person has yet to be told of, and words the message. Pure.
 *
 * Every node reads the same history. They share the last change that was told, so whichever node is first and can send tells the next. */
#pragma once

#include "cli/metrics/troubles.h"
#include "core/report/history.h"

/* The last change that was told. */
struct told_change {
	uint64_t epoch; /* 0: none was, and changes after `at_s` are to be */
	uint64_t at_s;	/* since 1970; 0: nothing is known. Of two, the later one counts */
};

/* Returns a word that may stand in a text beside the entries of troubles, whose parsers skip it. The caller frees. */
char *told_change_format(const struct told_change *told);
/* Takes over that word from a text, if it is there and later. The text may be NULL. */
void told_change_merge(const char *text, struct told_change *told);
/* If no node knows what was told, as with a new alert or after a reboot of all nodes, takes all but the last minutes for told. */
void told_change_assume(struct told_change *told, uint64_t now_s);
/* Notes that the message about a change was sent. */
void told_change_advance(struct told_change *told, const struct change *change);

/* Returns the oldest change that is to be told now, or NULL. */
const struct change *change_due(const struct history *history, const struct told_change *told, uint64_t now_s);
/* Returns a subject, an empty line and the text. The caller frees. */
char *message_of_change(const struct change *change, const struct trouble_look *look);
