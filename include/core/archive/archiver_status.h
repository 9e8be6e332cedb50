/* archiver_status.h - how the archive stands, as the archiver of a node tells its monitors, which never touch the store themselves. Pure. */
#ifndef SYSTOLE_CORE_ARCHIVE_ARCHIVER_STATUS_H
#define SYSTOLE_CORE_ARCHIVE_ARCHIVER_STATUS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "core/config/config.h"

#define ARCHIVER_STATUS_MAX 1024 /* bytes */

/* Times are seconds since 1970; 0: never, or not known. */
struct archiver_status {
	bool primary;	   /* the role in which it works */
	uint64_t since_s;  /* in that role */
	uint64_t round_s;  /* when it last came back from the store */
	uint64_t until_s;  /* up to which the archive has everything */
	uint64_t backup_s; /* of the newest backup */
	bool failed;	   /* the last round; else the sentence says why no backup leads up to today, if none does */
	char sentence[512];
};

char *archiver_status_format(const struct archiver_status *status); /* the caller frees */
bool archiver_status_parse(const char *text, struct archiver_status *ret);
/* The archive may lack transactions that are older than archive_within. */
bool archiver_is_late(const struct config *config, const struct archiver_status *status, uint64_t now_s);
/* What an administrator is to be told; -1 with a reason and the sentence, 0: nothing. */
int archiver_status_check(const struct config *config, const struct archiver_status *status, uint64_t now_s, struct error *err);
/* archive_within in seconds; a round takes place twice in that time. */
uint64_t archive_within_s(const struct config *config);

#endif
