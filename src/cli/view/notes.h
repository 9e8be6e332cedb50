/* notes.h - what is wrong with whom, and what to type. Pure. */
#ifndef SYSTOLE_CLI_VIEW_NOTES_H
#define SYSTOLE_CLI_VIEW_NOTES_H

#include <stdbool.h>
#include <stddef.h>

#include "cli/view/overview.h"
#include "core/facts/reason.h"

struct note {
	char *nodes;  /* "node1, node2": those of which the same is true */
	bool unfit;   /* and for that they cannot be promoted */
	char *text;   /* no full stop at its end */
	char *advice; /* a command, with what to know beside it; NULL: the text says it, or time does */
};
struct notes {
	struct note *items;
	size_t count;
};

/* only: of this node; NULL: of all. The caller clears. */
struct notes notes_collect(const struct database *database, const struct node_view *only);
void notes_clear(struct notes *notes);

/* What its agent says is wrong with it, or else why it cannot be promoted. */
enum reason node_reason(const struct node_view *node);

/* The exit reason of its last failed action, which it must have; never with an end that Pacemaker has cut. The caller frees. */
char *node_result(const struct node_view *node);
/* What the agent says for crm_mon, with the short command in place of the long one. The caller frees. */
char *agent_text_shorten(const char *text, const char *node);

#endif
