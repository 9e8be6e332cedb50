/* rules.h - compares the configuration of Pacemaker and Corosync with what a database needs. Pure: texts are handed in. */
#pragma once

#include <stddef.h>

#include "cli/view/finding.h"
#include "cli/view/overview.h"

struct rules_texts {
	bool command_runs;    /* one holds the cluster lock, so its constraints are no leftovers */
	const char *corosync; /* corosync.conf; NULL: it is not known */
	bool wants_fencing;   /* devices are looked for also where fencing is switched off */
	bool pcs;	      /* commands are to be those of pcs; else Pacemaker's own, and crmsh's */
};

/* Checks the cluster's configuration against all rules, calls `tell` for each violation, and returns how many rules passed. */
size_t rules_check(const struct rules_texts *texts, const struct overview *overview,
		   void (*tell)(void *data, const struct finding *finding), void *data);
