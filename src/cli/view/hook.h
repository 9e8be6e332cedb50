/* hook.h - how the nodes' calls of on_role_change stand, by what they publish. Pure. */
#pragma once

#include "cli/view/overview.h"

/* Returns the program that the parameter on_role_change names, or NULL. */
const char *hook_program(const struct database *database);
/* Returns why the call that announces this node as the primary has not succeeded, or NULL if it has, or there is no program. The caller
 * frees. */
char *why_not_announced(const struct database *database, const struct node_view *primary);
/* Returns a sentence on a node's call for the status screen, or NULL if the call has succeeded or the node's trouble says the same. The
 * caller frees. */
char *hook_text(const struct database *database, const struct node_view *node);
/* Returns why the newest call of a node fails, in any role, or NULL. The caller frees. */
char *hook_failure_text(const struct database *database, const struct node_view *node);
