/* finding.h - one problem that `systole check` reports. */
#ifndef SYSTOLE_CLI_VIEW_FINDING_H
#define SYSTOLE_CLI_VIEW_FINDING_H

#include <stdbool.h>

#include "core/facts/reason.h"

struct finding {
	const char *what;	 /* "notify" */
	const char *where;	 /* a resource or a node; NULL: the cluster */
	const char *present;	 /* what it is now, or a whole sentence */
	const char *right, *why; /* NULL: the sentence says it */
	const char *command;	 /* that mends it; NULL: the sentence says it */
	bool now;		 /* while it is so, nobody takes over as he should */
	enum reason reason;	 /* of what the agent says */
};
#define FINDING_FENCING_DEVICE "fencing device"

#endif
