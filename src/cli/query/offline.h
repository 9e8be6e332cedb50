/* offline.h - what this node knows by itself, while Pacemaker does not answer. */
#pragma once

#include "cli/view/overview.h"

/* Prints, for each database, this node's last role and the last primary that it knows of, from its local files. */
void offline_print(void);
/* Prints a line if the guard keeps clients away from this node's server. */
void suspension_print(const char *resource);
/* Makes an overview of one database without nodes, for a machine without Pacemaker. It has the `typed` parameters, which may be NULL, over
 * those that this machine has stored for the resource `only`, or for its only one. Fails without an archive, unless one is `named`. */
[[nodiscard]] int offline_overview(const char *only, const char *typed, bool named, struct overview *ret, struct error *err);
