/* check_local.h - the part of `systole check` that looks at this node, its server, and its connections to the other servers. */
#pragma once

#include "cli/check/check_report.h"
#include "cli/view/overview.h"

/* Reports what would keep the database from running on this node, or from failing over to it. Changes nothing. */
void local_node_check(struct check_report *report, const struct database *database);
