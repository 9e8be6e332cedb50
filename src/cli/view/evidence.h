/* evidence.h - checks what the nodes have published against what their servers have just answered. Pure.
 *
 * An agent's word is as old as its last monitor, and nothing says when that was. So there are three rules:
 *   1. A fault that a server shows now counts, whatever the word says. This also covers a monitor or a Pacemaker that is frozen.
 *   2. Where Pacemaker runs no monitor, only the server's answer vouches for a node. Without an answer, its state is unknown.
 *   3. Where a monitor runs, its word stands if the server could not be asked, and its message is preferred, because it knows more. */
#pragma once

#include "cli/view/overview.h"

/* Sets each node's `sighting` from its `answer`, and corrects its trouble by the rules above. */
void evidence_weigh(struct database *database);
/* Returns what a node's state rests on: "monitor", "server" or "none". These are values of the JSON. */
const char *evidence_name(const struct node_view *node);
/* Returns the sentences that say where no monitor runs, and what the states rest on instead. NULL: all run. The caller frees. */
char *evidence_text(const struct database *database);
