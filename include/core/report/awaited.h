/* awaited.h - finds the action of another resource for which a change of the primary has waited. Pure.
 *
 * Pacemaker plans nothing new while any action of its last plan runs, on whichever node. It does not record that wait. But it records when
 * each action ran, and one that it has waited for ends just before the next step of a change. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Returns "ACTION,RESOURCE,NODE" of the action that has held up the steps for longest, or NULL. The caller frees.
 * actions: a line for each, such as "resource=app class=ocf node=node2 action=start at=1800000000 ms=45012".
 * steps_ms: the moments of the change in their order, in milliseconds since 1970; 0: not known. */
char *awaited_find(const char *actions, const uint64_t *steps_ms, size_t count);
/* Returns such a result as "the start of app on node2", or NULL if it is none. The caller frees. */
char *awaited_text(const char *awaited);
/* Returns those words for an action by Pacemaker's name. The caller frees. */
char *action_text(const char *action, const char *resource, const char *node);
