/* omissions.h - the tables whose rows a restore lacks, and the statements whose result depends on them. Pure. */
#pragma once

#include <stddef.h>

#include "core/archive/sql_words.h"

enum omission_kind {
	OMISSION_ENDED = 0, /* dropped or emptied since the backup, so that its rows are known */
	OMISSION_MEMORY,    /* no backup has the rows of a MEMORY table */
	OMISSION_NAMED,	    /* the user leaves it out */
	OMISSION_INDIRECT,  /* a view, a routine, or a table with a trigger, that uses the omission `base` */
};
struct omissions {
	struct omission {
		struct table table;
		enum omission_kind kind;
		size_t base;
		bool has_trigger, seen; /* seen: the backup or a statement has the table */
	} * items;
	struct table *writers; /* the routines that change tables */
	size_t count, writer_count;
};

void omissions_add(struct omissions *omissions, enum omission_kind kind, const char *schema, const char *name);
/* Tells whether the table is an omission of this kind. */
bool omissions_have(const struct omissions *omissions, enum omission_kind kind, const char *schema, const char *name);
/* Adds a view, routine or trigger's table if its definition uses an omission, or writes. Tells whether that is new. */
bool omissions_define(struct omissions *omissions, const char *schema, const char *name, const char *definition);
/* Follows what a logged statement does to the omissions. If it makes another table's rows inexact, it returns the omission that is the
 * cause, and that table in *ret_changed, which the caller frees, and is "" for what a trigger or function changes. Otherwise NULL. */
const struct omission *omissions_follow(struct omissions *omissions, const char *text, const char *schema, char **ret_changed);
void omissions_clear(struct omissions *omissions);
