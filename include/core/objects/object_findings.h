/* object_findings.h - what a comparison of objects has found of a node: in words, with the statements that would end it, and as the
 * summary in a node attribute. Pure. No text here has a hash, a value or a body. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/compare/step.h"
#include "core/objects/object_list.h"

struct object_difference {
	char *title;	      /* "the account 'app'@'%'" */
	char *why;	      /* "its password differs" */
	char *statements;     /* lines, for the primary, that would make the node like it */
	char *schema, *table; /* NULL unless it is a table */
};

struct object_findings {
	const char *node;
	struct object_difference *differences; /* each is proved */
	size_t count;
	char *gaps;		     /* what was not compared, as in "views, events"; NULL: all was */
	enum uncompared_cause cause; /* of the first gap */
};

/* Adds one difference for each object among the mismatches. */
void object_findings_add(struct object_findings *findings, const struct object_list *mismatches);
/* Adds a difference in a table's definition. */
void object_findings_add_table(struct object_findings *findings, const struct object *table, const char *why);
/* Notes that not all of a group was compared. */
void object_findings_add_gap(struct object_findings *findings, enum object_group group, enum uncompared_cause cause);
void object_findings_clear(struct object_findings *findings);

/* What the last comparison of all objects has found. */
struct objects_summary {
	uint64_t at;	 /* when it began, in seconds since 1970; 0: there has been none */
	char *reference; /* as in results.h */
	char *differing; /* nodes, with blanks between them; NULL: none */
	char *example;	 /* the title of one difference, in ASCII */
	uint64_t count;	 /* of differences, on the node that has most */
	char *partial;	 /* the nodes on which not all was compared; NULL: none */
};

/* Returns the summary of the findings as one line of ASCII. A node that has a gap and no difference goes on differing if `before` says
 * so. The caller frees. */
char *objects_summary_format(uint64_t at, const char *reference, const struct object_findings *findings, size_t count,
			     const struct objects_summary *before);
/* Replaces *newest by the summary in `text`, if that is valid and not older. `text` may be NULL. */
void objects_summary_take_newer(struct objects_summary *newest, const char *text);
void objects_summary_clear(struct objects_summary *summary);
