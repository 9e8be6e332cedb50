/* troubles.h - decides when a person is told that a trouble has begun, or is over. Pure.
 *
 * Each node looks at the whole database twice a minute, and keeps its own list of troubles. The nodes share only what has been told, and
 * whether they still see it. So whichever node is first tells of a trouble, and it is over when no node sees it any more. */
#pragma once

#include "cli/metrics/alert_table.h"

struct trouble {
	enum trouble_kind kind;
	char *node;   /* "": it is the whole database's */
	char *reason; /* the message id of a TROUBLE_MESSAGE, else "" */

	/* Shared among the nodes. */
	bool told;		   /* its beginning was told, and its end was not */
	uint64_t changed_s;	   /* when `told` last changed, in seconds since 1970; 0: never. The later change counts */
	uint64_t seen_elsewhere_s; /* the last hour in which another node has seen it, in seconds since 1970; 0: all have seen it go */

	/* From this node's looks. */
	bool seen;	  /* at the last one */
	uint64_t lasted;  /* how much of its rule's wait has passed, in millionths */
	uint64_t calm_ms; /* for how long it has been seen to be gone */

	/* Of the last look only, if `seen`. */
	const struct alert_rule *rule; /* of those that hold, the one with the shortest wait */
	struct alert_subject subject;
	bool chosen; /* for the next message */
};
struct troubles {
	struct trouble *items;
	size_t count;
	uint64_t looked_s; /* the time of the last look, since 1970 */
};
void troubles_clear(struct troubles *troubles);

enum look_kind {
	LOOK_KIND_NOTHING = 0,	/* Pacemaker does not answer here, and it is left to other nodes to tell that */
	LOOK_KIND_NO_PACEMAKER, /* the same, but there may be no such node. The overview is that of the stored CIB */
	LOOK_KIND_WITNESS,	/* Pacemaker answers, but this node cannot ask the servers */
	LOOK_KIND_FULL,
};
struct trouble_look {
	enum look_kind kind;
	const struct overview *overview;
	const struct database *database;
	const char *here;    /* this node's name */
	uint64_t now_s;	     /* since 1970 */
	uint64_t elapsed_ms; /* since the last look */
	bool command_runs;   /* one that has the cluster lock, such as a rolling restart */
};
/* Updates the list by what a look shows. The list points into the look's overview until the next one. */
void troubles_look(struct troubles *troubles, const struct trouble_look *look);

/* Tells whether a trouble is there, has lasted for as long as its rule waits, and has not been told. */
bool trouble_is_due(const struct trouble *trouble);
/* Marks as chosen the troubles whose beginning is to be told now, in one message. Returns whether there is one. */
bool troubles_choose_begun(struct troubles *troubles);
/* The same for those that are over. */
bool troubles_choose_over(struct troubles *troubles);
/* Notes that the message about the chosen troubles was sent. */
void troubles_sent(struct troubles *troubles, uint64_t now_s);

/* Returns the whole list for this node's next look, as lines. The caller frees. */
char *troubles_format(const struct troubles *troubles);
/* Adds what troubles_format() has written. It skips what it cannot read. NULL adds nothing. */
void troubles_parse(const char *text, struct troubles *troubles);
/* Returns what the other nodes are to know, in one line. It changes with a message, with what this node sees, and once an hour
 * while it sees a trouble that was told. The caller frees. */
char *troubles_share(const struct troubles *troubles);
/* Takes in another node's troubles_share(). */
void troubles_merge(const char *text, struct troubles *troubles);

/* Returns a few words that name a trouble in both of its messages. The caller frees. */
char *trouble_title(const struct trouble *trouble);
