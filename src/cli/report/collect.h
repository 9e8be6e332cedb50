/* collect.h - gets the parts of a report from this node, and puts them together. It changes nothing. */
#pragma once

#include "base/str.h"
#include "cli/job/request.h"

#define REPORT_BYTES 1000000 /* of one node; ssh's output is captured up to 1 MiB */
#define REPORT_S 120	     /* after which nothing more is tried on a node */

/* Returns this node's redacted report, to be freed. `overview` has the databases, as far as they are known. Appends a line to `missing`
 * for each part that it could not get. */
char *report_collect(const struct request *request, const struct overview *overview, const char *cib, struct strbuf *missing);
