/* selection.h - the tables whose rows the restore of one table can skip, and the statements that end that. Pure. Texts are untrusted.
 *
 * A table that is not skipped stays exact as long as none of its foreign keys refers to a skipped one, and no statement moves rows or names
 * between tables. Row events fire no triggers. */
#pragma once

#include <stddef.h>

#include "core/archive/sql_words.h"

struct selection {
	char **skipped; /* SCHEMA.NAME, sorted */
	size_t count;
};

/* Adds a table, unless its name could be spelled differently in a statement. */
void selection_skip(struct selection *selection, const char *schema, const char *name);
/* Removes the tables of this name, in any case. Tells whether there was one. */
bool selection_keep(struct selection *selection, const char *schema, const char *name);
bool selection_skips(const struct selection *selection, const char *schema, const char *name);
/* Tells whether a logged statement may make a table that is not skipped depend on one that is. It does so for all that it does not know. */
bool selection_is_crossed(const struct selection *selection, const char *text, const char *schema);
/* Returns the tables with commas between them. The caller frees. */
char *selection_format(const struct selection *selection);
struct selection selection_parse(const char *text);
void selection_clear(struct selection *selection);
