/* remedy.h - what to type when nodes differ from their reference. Pure. */
#pragma once

#include "cli/compare/parties.h"
#include "core/setup/setup_words.h"

struct disagreement {
	struct reference reference;
	struct words differing; /* the nodes' names */
	const char *agreeing;	/* a node that has matched the reference; NULL: none has */
	const char *successor;	/* a differing node that could be promoted; NULL: none */
	bool is_turned;		/* see results_are_contested() */
	bool is_automatic;	/* the agents will rebuild the differing nodes by themselves */
};

/* Adds a node that differs. The caller clears `differing`. */
void disagreement_add(struct disagreement *disagreement, const struct node_view *node);
/* Returns folded sentences and commands, in whole lines. The caller frees. */
char *remedy_text(const struct disagreement *disagreement);
/* Returns "a", "a and b", or "a, b and c". The caller frees. */
char *names_text(const struct words *names);
void name_add_once(struct words *names, const char *name);
/* Appends a folded sentence, and ends its line. */
void sentence_add(struct strbuf *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
