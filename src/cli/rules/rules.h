/* rules.h - what Pacemaker and Corosync should be told for a database, compared with what they are told. Pure: texts are handed in. */
#ifndef SYSTOLE_CLI_RULES_RULES_H
#define SYSTOLE_CLI_RULES_RULES_H

#include <stdbool.h>
#include <stddef.h>

#include "cli/view/finding.h"
#include "cli/view/overview.h"

struct rules_texts {
	const char *cib;      /* that the overview was made from */
	const char *corosync; /* corosync.conf; NULL: it is not known */
	bool wants_fencing;   /* devices are looked for also where fencing is switched off */
	bool pcs;	      /* commands are to be those of pcs; else Pacemaker's own, and crmsh's */
};

/* Calls back for each thing that is not right, and returns how many are right. A matter of taste is right. */
size_t rules_check(const struct rules_texts *texts, const struct overview *overview,
		   void (*tell)(void *data, const struct finding *finding), void *data);

#endif
