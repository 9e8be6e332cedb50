/* decide_monthly.h - which backups are kept as the monthly ones. Pure. */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct monthly_candidate {
	uint64_t time_s;
	bool failed; /* its verification */
	bool chosen;
};

/* Chooses one backup for each of the last `months` months of UTC that have any: the first that has not failed its verification, or the
 * first if all have. It does not ask what time it is, so a wrong clock or a long pause costs no backups. `all` has the oldest first. */
void decide_monthly(struct monthly_candidate *all, size_t count, uint64_t months);
