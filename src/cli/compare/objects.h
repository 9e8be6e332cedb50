/* objects.h - the command's side of the comparison of accounts, routines, views and definitions: in `systole compare`, before a planned
 * switchover, and on the screen of `systole`. */
#pragma once

#include "cli/compare/parties.h"
#include "cli/job/job.h"
#include "core/archive/sql_words.h"
#include "run/node/context.h"

/* Compares the objects in `scope`, whose parts may be NULL, on the nodes that the result does not leave out, and adds to the result. If
 * the scope is everything, it also publishes what it has found. After a signal it returns early. */
void objects_result_add(struct context *ctx, const struct parties *parties, const struct table *scope, struct result *result);
/* Compares the objects of a switchover's target with the primary's now, for about half a minute at most, and says what it has left out.
 * Returns a clause that names a difference, or NULL. Where this comparison cannot tell, the last one counts. The caller frees. */
char *objects_difference(struct job *job, const struct node_view *target);

/* Tells whether the last comparison has found that an object of the node differs from the present primary's. */
bool objects_differ(const struct database *database, const struct node_view *node);
/* Returns folded lines that say which nodes differ in their objects, or NULL. `only`: as for equality_problem(). The caller frees. */
char *objects_problem(const struct database *database, const struct node_view *only);
