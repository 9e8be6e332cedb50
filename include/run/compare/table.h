/* table.h - reads a table's definition, and compares it with those of the nodes. Sets of nodes are as in sessions.h.
 *
 * It opens only tables whose engine is compared: a server writes a transaction when it first opens a MEMORY table, and other engines may
 * reach far. */
#pragma once

#include <stdint.h>

#include "core/compare/layout.h"
#include "core/compare/step.h"
#include "run/compare/sessions.h"

struct compared_table {
	char *schema, *name;
	char *quoted;		      /* both */
	struct statement_arg args[4]; /* these three, for sessions_query() */
	char *printed;		      /* the reference's definition, from which the layout was made; NULL: there is none yet */
	char *engine;		      /* the reference's */
	bool is_whole;		      /* see table_compare_whole() */
	struct layout layout;
	uint64_t alike; /* the nodes that were seen to have that definition */
};

void compared_table_name(struct compared_table *table, const char *schema, const char *name);
void compared_table_clear(struct compared_table *table);

/* Makes the layout if there is none, and compares the definitions of the nodes that are not `alike` yet. It fills in the findings of
 * those that differ. Returns the nodes whose rows are to be compared. *ret_is_table: false if there is nothing to compare, because the name
 * is that of a view or a sequence, or no server has it. */
uint64_t table_compare(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings,
		       bool *ret_is_table);
/* Compares all that the servers print of a table, and not only what its rows depend on. The caller knows that all have it with an engine
 * that is compared. It fills in the findings of the nodes that differ, and returns those that do not. */
uint64_t table_compare_whole(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings);
/* Compares the definitions of the nodes again whose rows differ, and takes that finding back unless they are still alike. Somebody may have
 * altered the table on one node since the table began, and then equal values have other checksums. */
void table_confirm(struct sessions *sessions, uint64_t nodes, struct compared_table *table, struct compare_finding *findings);
/* Forgets the layout, because DDL may have changed the table. */
void table_forget(struct compared_table *table);
/* Keeps DDL from the reference's table until its transaction ends, and confirms that the layout is still the table's. A table
 * that has no row locks is kept from all writers for that time. */
uint64_t table_hold(struct sessions *sessions, uint64_t nodes, const struct compared_table *table);
