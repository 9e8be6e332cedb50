/* replay.h - a second server applies transactions of the archive to an unpacked backup. They are its relay log, so its parallel appliers do. */
#ifndef SYSTOLE_RUN_ARCHIVE_REPLAY_H
#define SYSTOLE_RUN_ARCHIVE_REPLAY_H

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "run/archive/plan.h"
#include "run/node/context.h"

struct replay {
	const struct plan *plan;
	const char *data;    /* SCRATCH_DATA in a directory that is made for the second server */
	const char *scratch; /* a directory of the server's user, with a short path */
	bool accounts;	     /* Systole's own are made what the credentials file says */
	bool checks;	     /* CHECK TABLE, of all */
	void (*show)(const char *unit, uint64_t done, uint64_t all);
	uint64_t tables; /* that were checked */
};

/* The server has ended cleanly afterwards, and the directory is a copy that was taken at plan->to. */
int replay_run(struct context *ctx, struct replay *replay, struct error *err);

#endif
