/* restart.h - restarts servers, one at a time. All that an interrupted restart leaves is in the CIB: a constraint that keeps one replica down,
 * and parameters of single nodes. */
#pragma once

#include "cli/job/job.h"

/* One restart of all servers. It must outlive job_run(). */
struct restart {
	struct words parameters; /* NAME=VALUE */
	const char *primary;	 /* when it begins; NULL: the present one, if any */
	char *successor;	 /* NULL: chosen at the switchover */
	bool has_sequel;	 /* another restart follows, whose plan needs the successor */
	struct words order;
};

int restart_command(struct job *job);
/* Adds a rolling restart's steps, and sets its order and successor. Unless restart->primary is set, refuses one that could not end. */
int restart_add(struct job *job, struct restart *restart);
void restart_clear(struct restart *restart);
