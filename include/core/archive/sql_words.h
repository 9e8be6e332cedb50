/* sql_words.h - reads SQL text word by word, and the names of tables in it. Pure. The text is untrusted. */
#pragma once

#include "core/dialect/dialect_text.h"

/* Advances *at past blanks, and tells whether one of the blank-separated keywords or signs comes next, in any case. If so, it skips that too. */
bool keywords_skip(const char **at, const char *words);
/* Advances *at past one word, quoted text or sign. Returns false at the end. */
bool token_skip(const char **at);
/* Advances *at behind the next of the blank-separated `words` outside of parentheses. Returns false, and stays, if there is none. */
bool keywords_find(const char **at, const char *words);

struct table {
	char *schema, *name; /* name NULL: the whole schema */
};
/* Parses NAME or SCHEMA.NAME at *at. `schema` is the default, and may be NULL. The caller clears. */
struct table table_parse(const char **at, const char *schema);
/* Parses a table's name as people type it, with or without backquotes. Both parts are NULL if one is missing. The caller clears. */
struct table table_typed(const char *text, const char *schema);
void table_clear(struct table *table);
/* Tells whether the name that the user has typed means this table, or this schema or one of its tables. Case is ignored. */
bool table_matches(const struct table *table, const char *typed);
/* Returns `SCHEMA`.`NAME`. The caller frees. */
char *table_quoted(const struct table *table);
/* Returns the name as table_typed() reads it, with backquotes only where it needs them. The caller frees. */
char *table_shown(const struct table *table);
