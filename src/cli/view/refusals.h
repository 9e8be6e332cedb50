/* refusals.h - what only a person may decide: to give up what one node took alone, and to have a node filled again. */
#ifndef SYSTOLE_CLI_VIEW_REFUSALS_H
#define SYSTOLE_CLI_VIEW_REFUSALS_H

#include <stdbool.h>

#include "cli/view/overview.h"
#include "core/facts/facts.h"
#include "core/facts/record.h"

/* --- Pure: a sentence that says why it is refused, which the caller frees; or NULL --- */

/* The newest that the cluster property or any node has. */
const struct record *database_record(const struct database *database);
/* name: perhaps of a node that was removed from the cluster. clean: that it runs nothing, by the CIB. */
char *why_not_give_up(const struct overview *overview, const struct database *database, const char *name, enum tri clean);
/* What takes the place of the record: it binds nobody, and every node takes it for newer. */
struct record record_given_up(const struct record *record);
/* Nodes that run and have not taken this record over yet: the first one, or NULL. */
const struct node_view *node_lacking_record(const struct database *database, const struct record *record);
/* Its data is not the primary's, or not there, by any of the things that it says: they arrive one after another. */
bool node_needs_data(const struct node_view *node);
char *why_not_rebuild(const struct overview *overview, const struct database *database, const struct node_view *node);
/* Every node is there and well, and one may fail. */
char *why_not_drill(const struct overview *overview, const struct database *database);

#endif
