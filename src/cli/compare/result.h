/* result.h - what one run of `systole compare` has found. Pure. */
#pragma once

#include "core/compare/step.h"
#include "core/setup/setup_words.h"

enum entry_kind {
	ENTRY_NOT_COMPARED = 0,
	ENTRY_PAGES_NOT_CHECKED,
	ENTRY_ROWS_DIFFER,
	ENTRY_DEFINITION_DIFFERS,
	ENTRY_DAMAGED,
	ENTRY_OBJECT_DIFFERS, /* no node is rebuilt for that */
	ENTRY_OBJECTS_NOT_COMPARED,
};

/* Something other than "equal" about one node, or about one of its tables. A node has one entry of each kind for a table at most. */
struct entry {
	enum entry_kind kind;
	char *node;
	char *table;	   /* as people type it; NULL: the whole node */
	const char *cause; /* one word for scripts, of what was left out; else NULL */
	char *why;	   /* a clause; may be NULL for rows that differ */
	char *object;	   /* of the two last kinds: what differs, or what was not compared */
	char *statements;  /* that would end an object's difference */
	char *keys[COMPARE_KEYS_MAX];
	size_t key_count;
	bool has_more_keys;
};

struct result {
	struct entry *entries;
	size_t count;
	struct words clean_nodes;      /* that have just checked their pages, and found no damage */
	uint64_t tables, rows;	       /* of the reference, that were compared on all nodes that are not left out */
	bool has_compared_objects;     /* all of them, on the nodes that are not left out */
	bool is_contested;	       /* see results_are_contested() */
	bool is_rebuilt_automatically; /* each node that differs */
};

/* The exit status of the command. */
enum result_status {
	RESULT_EQUAL = 0,
	RESULT_DIFFERENT = 1, /* or damaged */
	RESULT_INCOMPLETE = 2,
};

/* Adds an entry, or returns the one that the node has of this kind for this table. The pointer is valid until the next call. A table's
 * entries must be added without another table's between them. */
struct entry *result_add(struct result *result, enum entry_kind kind, const char *node, const char *table, const char *cause,
			 const char *why);
/* Adds an entry in any case. */
struct entry *result_append(struct result *result, enum entry_kind kind, const char *node, const char *table, const char *cause,
			    const char *why);
/* Adds the difference that a step has proved. Any other finding is ignored. */
void result_add_difference(struct result *result, const char *node, const char *table, const struct compare_finding *finding);
/* Tells whether an entry is a proved difference of rows, or of what they depend on. */
bool entry_is_difference(const struct entry *entry);
/* Tells whether a node's rows must not, or can no longer, be read. */
bool result_leaves_out(const struct result *result, const char *node);
bool result_node_differs(const struct result *result, const char *node);
enum result_status result_status(const struct result *result);
void result_clear(struct result *result);
